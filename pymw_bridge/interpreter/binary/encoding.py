"""The numbers, vectors and sections of the WebAssembly binary format."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from enum import IntEnum

HEADER_SIZE = 8


class Section(IntEnum):
    """IDs of the WebAssembly module sections that this package reads."""

    CUSTOM = 0
    TYPES = 1
    IMPORTS = 2
    FUNCTIONS = 3
    GLOBALS = 6
    EXPORTS = 7
    CODE = 10
    DATA = 11


class Kind(IntEnum):
    """The kinds of item that a WebAssembly module can import or export."""

    FUNCTION, TABLE, MEMORY, GLOBAL = range(4)


class Reader:
    """Sequential reader for WebAssembly binary data, starting at the offset `at`."""

    def __init__(self, data: bytes, at: int = 0) -> None:
        self.data = data
        self.at = at

    def byte(self) -> int:
        self.at += 1
        return self.data[self.at - 1]

    def take(self, count: int) -> bytes:
        self.at += count
        return self.data[self.at - count : self.at]

    def read_uint(self) -> int:
        """Read an unsigned LEB128 integer."""
        value = shift = 0
        while True:
            byte = self.byte()
            value |= (byte & 127) << shift
            shift += 7
            if byte < 128:
                return value

    def read_int(self) -> int:
        """Read a signed LEB128 integer."""
        began = self.at
        value = self.read_uint()
        bits = 7 * (self.at - began)
        return value - (1 << bits) if value >> (bits - 1) else value

    def read_bytes(self) -> bytes:
        return self.take(self.read_uint())

    def read_vector(self, read: Callable[[], object]) -> Iterator[bytes]:
        """Yield the raw bytes of each item in a vector. `read` must consume exactly one item."""
        for _ in range(self.read_uint()):
            began = self.at
            read()
            yield self.data[began : self.at]


def encode_uint(value: int) -> bytes:
    """Encode an unsigned integer as LEB128."""
    written = bytearray()
    while value > 127:
        written.append(value & 127 | 128)
        value >>= 7
    return bytes([*written, value])


def encode_int(value: int) -> bytes:
    """Encode a signed integer as LEB128."""
    written = bytearray()
    while not -64 <= value < 64:
        written.append(value & 127 | 128)
        value >>= 7
    return bytes([*written, value & 127])


def encode_bytes(content: bytes) -> bytes:
    return encode_uint(len(content)) + content


def encode_vector(parts: Iterable[bytes]) -> bytes:
    """Join already encoded items into a WebAssembly vector, prefixed with the item count."""
    listed = list(parts)
    return encode_uint(len(listed)) + b"".join(listed)


def sections(binary: bytes) -> Iterator[tuple[int, bytes]]:
    """Yield `(section ID, content)` for each section of a WebAssembly module or component."""
    reader = Reader(binary, HEADER_SIZE)
    while reader.at < len(binary):
        yield reader.byte(), reader.read_bytes()


def assemble(header: bytes, parts: Iterable[tuple[int, bytes]]) -> bytes:
    """Assemble a WebAssembly module or component from its header and `(ID, content)` sections."""
    return header[:HEADER_SIZE] + b"".join(
        bytes([kind]) + encode_bytes(content) for kind, content in parts
    )
