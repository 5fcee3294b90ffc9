"""Reads a WebAssembly module, and replaces its functions or the initial content of its memory."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from pymw_bridge.interpreter.binary.encoding import (
    Kind,
    Reader,
    Section,
    assemble,
    encode_bytes,
    encode_int,
    encode_uint,
    encode_vector,
    sections,
)
from pymw_bridge.interpreter.binary.instructions import Op

_FUNCTION_NAMES = 1
_ZEROS = re.compile(rb"\0{32,}")
"""A gap between two data segments."""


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

    def function_indices(self) -> dict[str, int]:
        """Return the indices of all functions that are exported or have a debug name."""
        found = {}
        for kind, content in self._sections:
            reader = Reader(content)
            if kind == Section.CUSTOM and reader.read_bytes() == b"name":
                while reader.at < len(content):
                    subsection, names = reader.byte(), Reader(reader.read_bytes())
                    for _ in range(names.read_uint() if subsection == _FUNCTION_NAMES else 0):
                        index = names.read_uint()
                        found[names.read_bytes().decode()] = index
        return found | self.exports(Kind.FUNCTION)

    def functions(self) -> list[Function]:
        """Return the functions that the module defines. Their indices follow the imported ones."""
        types = self._signatures()
        signatures = [types[Reader(index).read_uint()] for index in self._items(Section.FUNCTIONS)]
        bodies = self._items(Section.CODE, Reader.read_bytes)
        return [
            Function(signature, Reader(body).read_bytes())
            for signature, body in zip(signatures, bodies, strict=True)
        ]

    def replace_functions(self, functions: Sequence[Function]) -> None:
        """Replace all the functions that the module defines, adding type signatures as needed."""
        types = self._signatures()
        types += sorted({one.signature for one in functions}.difference(types))
        indices = {signature: encode_uint(index) for index, signature in enumerate(types)}
        self._replace(Section.TYPES, types)
        self._replace(Section.FUNCTIONS, [indices[one.signature] for one in functions])
        self._replace(Section.CODE, [encode_bytes(one.body) for one in functions])

    def _signatures(self) -> list[bytes]:
        return self._items(Section.TYPES, _skip_signature)

    def global_values(self, imported: Sequence[int | None] = ()) -> list[int | None]:
        """Return the initial values of all globals, given the values of the imported ones.

        A value is None if it is unknown.
        """
        reader, values = self._read(Section.GLOBALS), list(imported)
        for _ in range(reader.read_uint()):
            reader.take(2)
            values.append(_evaluate(reader, values))
        return values

    def memory(self) -> bytearray:
        """Return the initial content of the module's memory, up to the last data segment."""
        reader, memory = self._read(Section.DATA), bytearray()
        for _ in range(reader.read_uint()):
            reader.byte()
            address, content = _evaluate(reader, ()) or 0, reader.read_bytes()
            memory += bytes(max(0, address - len(memory)))
            memory[address : address + len(content)] = content
        return memory

    def replace_memory(self, memory: bytearray) -> None:
        """Replace the data segments. The new ones depend only on the content of `memory`."""
        gaps = [edge for gap in _ZEROS.finditer(memory) for edge in gap.span()]
        edges = [0, *gaps, len(memory)]
        segments = [
            bytes([0, Op.I32_CONST, *encode_int(start), Op.END])
            + encode_bytes(bytes(memory[start:end]))
            for start, end in zip(edges[::2], edges[1::2], strict=True)
            if start < end
        ]
        self._replace(Section.DATA, segments)

    def _items(
        self, section: Section, read: Callable[[Reader], object] = Reader.read_uint
    ) -> list[bytes]:
        reader = self._read(section)
        return list(reader.read_vector(lambda: read(reader)))


def parameters_and_results(signature: bytes) -> tuple[bytes, bytes]:
    """Return the value types of a function type, one byte each."""
    reader = Reader(signature, 1)
    return reader.read_bytes(), reader.read_bytes()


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


def _evaluate(reader: Reader, global_values: Sequence[int | None]) -> int | None:
    """Evaluate a constant expression, which a linker writes as a sum of numbers and globals."""
    terms: list[int | None] = []
    while (code := reader.byte()) != Op.END:
        if code == Op.I32_CONST:
            terms.append(reader.read_int())
        elif code == Op.GLOBAL_GET:
            terms.append(global_values[reader.read_uint()])
        elif code != Op.I32_ADD:
            raise ValueError(f"unsupported instruction {code} in a constant expression")
    return None if None in terms else sum(term or 0 for term in terms)
