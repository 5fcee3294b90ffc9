"""Reads the imports, exports and functions of a WebAssembly module, and replaces its functions."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from pymw_bridge.interpreter.fastpaths.binary import (
    Kind,
    Reader,
    Section,
    assemble,
    encode_uint,
    encode_vector,
    sections,
)


@dataclass(frozen=True)
class Function:
    """A WebAssembly function's type signature and body, both in binary encoding."""

    signature: bytes
    body: bytes


class Module:
    """An editable WebAssembly core module. Sections that are not replaced keep their bytes."""

    def __init__(self, binary: bytes) -> None:
        self._header = binary
        self._sections = list(sections(binary))

    def __bytes__(self) -> bytes:
        return assemble(self._header, self._sections)

    def _read(self, section: Section) -> Reader:
        """Return a reader for the section's content. A missing section reads as an empty vector."""
        return Reader(next((content for kind, content in self._sections if kind == section), b"\0"))

    def _replace(self, section: Section, written: Sequence[bytes]) -> None:
        kinds = [kind for kind, _ in self._sections]
        self._sections[kinds.index(section)] = (section, encode_vector(written))

    def imports(self, kind: Kind) -> list[str]:
        """Return the names of the module's imports of this kind, in index order."""
        reader = self._read(Section.IMPORTS)
        found = [_read_import(reader) for _ in range(reader.read_uint())]
        return [name for name, of in found if of == kind]

    def exports(self, kind: Kind) -> dict[str, int]:
        """Return the indices of the module's exports of this kind, keyed by name."""
        reader, found = self._read(Section.EXPORTS), {}
        for _ in range(reader.read_uint()):
            name, of, index = reader.read_bytes().decode(), reader.byte(), reader.read_uint()
            if of == kind:
                found[name] = index
        return found

    def functions(self) -> list[Function]:
        """Return the functions that the module defines. Their indices follow the imported ones."""
        types = self._signatures()
        signatures = [types[Reader(index).read_uint()] for index in self._items(Section.FUNCTIONS)]
        bodies = self._items(Section.CODE, Reader.read_bytes)
        return [Function(*parts) for parts in zip(signatures, bodies, strict=True)]

    def replace_functions(self, functions: Sequence[Function]) -> None:
        """Replace all the functions that the module defines, adding type signatures as needed."""
        types = self._signatures()
        types += sorted({one.signature for one in functions}.difference(types))
        indices = {signature: encode_uint(index) for index, signature in enumerate(types)}
        self._replace(Section.TYPES, types)
        self._replace(Section.FUNCTIONS, [indices[one.signature] for one in functions])
        self._replace(Section.CODE, [one.body for one in functions])

    def _signatures(self) -> list[bytes]:
        return self._items(Section.TYPES, _skip_signature)

    def _items(
        self, section: Section, read: Callable[[Reader], object] = Reader.read_uint
    ) -> list[bytes]:
        reader = self._read(section)
        return list(reader.read_vector(lambda: read(reader)))


def _skip_signature(reader: Reader) -> None:
    reader.byte()
    for _ in ("parameters", "results"):
        reader.read_bytes()


def _read_import(reader: Reader) -> tuple[str, Kind]:
    _, name, kind = reader.read_bytes(), reader.read_bytes().decode(), Kind(reader.byte())
    if kind == Kind.FUNCTION:
        reader.read_uint()
    elif kind == Kind.GLOBAL:
        reader.take(2)
    else:
        if kind == Kind.TABLE:
            reader.byte()
        limits = 1 + (reader.byte() & 1)
        for _ in range(limits):
            reader.read_uint()
    return name, kind
