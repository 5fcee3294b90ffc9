"""The binary format of WebAssembly, as far as it takes to change a finished module."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from enum import IntEnum

HEADER = 8


class Section(IntEnum):
    """Sections of a core module that are looked into."""

    TYPES = 1
    IMPORTS = 2
    FUNCTIONS = 3
    EXPORTS = 7
    CODE = 10


class Kind(IntEnum):
    """What a module imports and exports."""

    FUNCTION, TABLE, MEMORY, GLOBAL = range(4)


class Reader:
    """Reads one thing after the other from ``at`` on."""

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
        """A number without a sign, seven bits a byte."""
        value = shift = 0
        while True:
            byte = self.byte()
            value |= (byte & 127) << shift
            shift += 7
            if byte < 128:
                return value

    def piece(self) -> bytes:
        """So many bytes as the number says that is in front of them."""
        return self.take(self.number())

    def each(self, read: Callable[[], object]) -> Iterator[bytes]:
        """The bytes of every item of a list, whose end ``read`` finds."""
        for _ in range(self.number()):
            began = self.at
            read()
            yield self.data[began : self.at]


def number(value: int) -> bytes:
    """What `Reader.number` reads."""
    written = bytearray()
    while value > 127:
        written.append(value & 127 | 128)
        value >>= 7
    return bytes([*written, value])


def piece(content: bytes) -> bytes:
    """What `Reader.piece` reads."""
    return number(len(content)) + content


def items(parts: Iterable[bytes]) -> bytes:
    """A list of things that are written already."""
    listed = list(parts)
    return number(len(listed)) + b"".join(listed)


def sections(binary: bytes) -> Iterator[tuple[int, bytes]]:
    """The sections of a module or component, with their content."""
    reader = Reader(binary, HEADER)
    while reader.at < len(binary):
        yield reader.byte(), reader.piece()


def joined(header: bytes, parts: Iterable[tuple[int, bytes]]) -> bytes:
    """The module or component that has these sections."""
    return header[:HEADER] + b"".join(bytes([kind]) + piece(content) for kind, content in parts)
