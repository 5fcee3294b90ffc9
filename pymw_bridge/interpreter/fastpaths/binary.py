"""Reads and writes the parts of the WebAssembly binary format needed to patch a compiled module."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from enum import IntEnum

HEADER = 8


class Section(IntEnum):
    """IDs of the WebAssembly module sections that this package reads."""

    TYPES = 1
    IMPORTS = 2
    FUNCTIONS = 3
    EXPORTS = 7
    CODE = 10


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

    def number(self) -> int:
        """Read an unsigned LEB128 integer."""
        value = shift = 0
        while True:
            byte = self.byte()
            value |= (byte & 127) << shift
            shift += 7
            if byte < 128:
                return value

    def piece(self) -> bytes:
        """Read a length-prefixed byte string."""
        return self.take(self.number())

    def each(self, read: Callable[[], object]) -> Iterator[bytes]:
        """Yield the raw bytes of each item in a vector. `read` must consume exactly one item."""
        for _ in range(self.number()):
            began = self.at
            read()
            yield self.data[began : self.at]


def number(value: int) -> bytes:
    """Encode an unsigned integer as LEB128."""
    written = bytearray()
    while value > 127:
        written.append(value & 127 | 128)
        value >>= 7
    return bytes([*written, value])


def piece(content: bytes) -> bytes:
    """Return the bytes prefixed with their length in LEB128."""
    return number(len(content)) + content


def items(parts: Iterable[bytes]) -> bytes:
    """Join already encoded items into a WebAssembly vector, prefixed with the item count."""
    listed = list(parts)
    return number(len(listed)) + b"".join(listed)


def sections(binary: bytes) -> Iterator[tuple[int, bytes]]:
    """Yield `(section ID, content)` for each section of a WebAssembly module or component."""
    reader = Reader(binary, HEADER)
    while reader.at < len(binary):
        yield reader.byte(), reader.piece()


def joined(header: bytes, parts: Iterable[tuple[int, bytes]]) -> bytes:
    """Assemble a WebAssembly module or component from its header and `(ID, content)` sections."""
    return header[:HEADER] + b"".join(bytes([kind]) + piece(content) for kind, content in parts)
