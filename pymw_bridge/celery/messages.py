"""What masters and workers write to each other: JSON, read with limits.

A worker asks and the master answers. Either may be lost with the broker or come twice, so a worker
repeats its question until it is answered, and the same question gets the same answer. `attempt` is
the worker's own name for what it computes:

==========  ==================================================  ====================================
question    content                                             content of the answer
==========  ==================================================  ====================================
`work`      `host`: name of the machine                         `document`, `files`, `timeout`; or
                                                                nothing: no task waits
`piece`     `sha256` and `offset` of a file                     `data`; or nothing: it is gone
`beat`      `progress`                                          `wanted`: whether to go on
`part`      `data` of a long result, from `offset` on           `wanted`
`end`       `result`, or the rest of it: see `pack_output`      nothing
`back`      nothing: the worker ends before the task does       nothing
==========  ==================================================  ====================================

Brokers limit the size of a message. So a document that is longer than a piece is fetched like a
file: in its place stands `sha256`.

Two messages come from the master unasked: `stop`, nobody wants the attempt any more; `gone`, the
master ends.
"""

from __future__ import annotations

import base64
import binascii
import zlib
from dataclasses import dataclass, field
from typing import Any

from pymw_bridge.codec import Limits, canonical, read_document
from pymw_bridge.errors import CodecError

__all__ = ["LARGEST", "PIECE", "Message", "packed", "unpacked"]

PIECE = 1 << 20
"""Bytes of a file, a document or a result in one message."""
LARGEST = 128 << 20
"""Bytes of a whole result."""
_FORMAT = "pymw-celery/1"
_LIMITS = Limits(size=LARGEST)
_SCHEMA: dict[str, Any] = {
    "kind": str,
    "sender": str,
    "number": str,
    "attempt": str,
    "content": dict,
}


@dataclass(frozen=True, slots=True)
class Message:
    """`number` is that of a question, and of its answer; `sender` is the inbox of who wrote it."""

    kind: str
    sender: str = ""
    number: str = ""
    attempt: str = ""
    content: dict[str, Any] = field(default_factory=dict)

    def dump(self) -> str:
        """The message as text."""
        return canonical({"format": _FORMAT, **{name: getattr(self, name) for name in _SCHEMA}})

    @classmethod
    def load(cls, text: str | bytes) -> Message:
        """Read and check a message. CodecError says what is wrong with it."""
        return cls(**read_document(text, _FORMAT, _SCHEMA, _LIMITS))


def packed(data: bytes) -> str:
    """Bytes as they travel in a message."""
    return base64.b64encode(zlib.compress(data, 1)).decode("ascii")


def unpacked(text: object, most: int) -> bytes:
    """What was `packed`, at most so many bytes; else CodecError."""
    if not isinstance(text, str):
        raise CodecError("data: must be a string")
    unpacker = zlib.decompressobj()
    try:
        data = unpacker.decompress(base64.b64decode(text, validate=True), most + 1)
    except (binascii.Error, ValueError, zlib.error) as error:
        raise CodecError(f"data: cannot be decompressed: {error}") from error
    if len(data) > most or not unpacker.eof:
        raise CodecError(f"data: truncated, or larger than {most} bytes")
    return data
