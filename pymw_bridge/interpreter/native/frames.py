"""Length-prefixed JSON frames, which a jailed process and its parent exchange over pipes."""

from __future__ import annotations

import json
import os
import struct
from typing import Any

_LENGTH = struct.Struct(">I")
_CHUNK_SIZE = 65_536  # The capacity of a pipe. A larger read buffer would be wasted.


class BadFrame(ValueError):
    """The peer sent data that is not a valid frame or that exceeds the size limit."""


def pack(document: object) -> bytes:
    """Encode `document` as a frame: a four-byte length followed by ASCII JSON."""
    body = json.dumps(document, separators=(",", ":")).encode("ascii")
    return _LENGTH.pack(len(body)) + body


class FrameBuffer:
    """Reassembles frames from chunks of bytes.

    A frame larger than `limit` bytes is rejected as soon as its length prefix arrives.
    """

    def __init__(self, limit: int) -> None:
        self._limit = limit
        self._bytes = bytearray()

    def __len__(self) -> int:
        return len(self._bytes)

    def feed(self, piece: bytes) -> None:
        """Append bytes. Call `pop` after each `feed`, to keep the buffer to about one frame."""
        self._bytes += piece

    def pop(self) -> Any:
        """Remove and decode the next frame, or return None if it is incomplete.

        A JSON `null` would also give None, but neither side ever sends it. Raises `BadFrame` if the
        frame is too large or is not JSON.
        """
        if len(self._bytes) < _LENGTH.size:
            return None
        (length,) = _LENGTH.unpack_from(self._bytes)
        if length > self._limit:
            raise BadFrame(f"a reply of {length} bytes, where {self._limit} are allowed")
        end = _LENGTH.size + length
        if len(self._bytes) < end:
            return None
        body = bytes(self._bytes[_LENGTH.size : end])
        del self._bytes[:end]
        try:
            return json.loads(body)
        except (ValueError, RecursionError) as error:
            raise BadFrame("a reply that is not JSON") from error


def read_frame(descriptor: int) -> Any:
    """Read one frame from a blocking pipe. Raises `EOFError` if the peer has closed it."""
    (length,) = _LENGTH.unpack(_read_exactly(descriptor, _LENGTH.size))
    return json.loads(_read_exactly(descriptor, length))


def _read_exactly(descriptor: int, size: int) -> bytes:
    pieces = bytearray()
    while len(pieces) < size:
        piece = os.read(descriptor, min(size - len(pieces), _CHUNK_SIZE))
        if not piece:
            raise EOFError
        pieces += piece
    return bytes(pieces)


def write_all(descriptor: int, data: bytes) -> None:
    view = memoryview(data)
    while view:
        view = view[os.write(descriptor, view) :]
