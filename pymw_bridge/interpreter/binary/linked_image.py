"""A runtime image as componentize-py links it: shared libraries around one memory."""

from __future__ import annotations

from functools import cached_property

from pymw_bridge.interpreter.binary.encoding import Kind, Reader, Section, assemble, sections
from pymw_bridge.interpreter.binary.module import Module
from pymw_bridge.interpreter.errors import ImageError

LIBPYTHON = "libpython3.14.so"
_MODULE_SECTION = 1
_MODULE_NAME = 0


def unsupported_build(reason: str) -> ImageError:
    """Return the error for a CPython build that the binary patches were not written for."""
    return ImageError(f"This build of the interpreter is not supported: {reason}.")


class LinkedImage:
    """An editable runtime image. Changes to its modules are part of `bytes(image)`."""

    def __init__(self, image: bytes) -> None:
        self._header = image
        self._parts = list(sections(image))
        self._modules = {
            index: Module(content)
            for index, (kind, content) in enumerate(self._parts)
            if kind == _MODULE_SECTION
        }

    def __bytes__(self) -> bytes:
        parts = [
            (kind, bytes(self._modules.get(index, content)))
            for index, (kind, content) in enumerate(self._parts)
        ]
        return assemble(self._header, parts)

    @cached_property
    def main(self) -> Module:
        """The module that defines the memory, the memory snapshot and the libraries' addresses."""
        for module in self._modules.values():
            if "__heap_base" in module.exports(Kind.GLOBAL):
                return module
        raise unsupported_build("it has no memory snapshot")

    def module_named(self, name: str) -> Module:
        for index, module in self._modules.items():
            if _module_name(self._parts[index][1]) == name:
                return module
        raise unsupported_build(f"it has no {name}")

    def address(self, name: str) -> int:
        """Return an address that the linker assigned.

        `LIBRARY:SYMBOL` is the address of a symbol that the library imports. Its static variables
        start at `LIBRARY:memory_base`.
        """
        found = self._addresses.get(name)
        if found is None:
            raise unsupported_build(f"it has no {name}")
        return found

    @cached_property
    def _addresses(self) -> dict[str, int | None]:
        values, exported = self.main.global_values(), self.main.exports(Kind.GLOBAL)
        # The name of a library that is not part of componentize-py starts with its folder.
        return {name.rpartition("/")[2]: values[index] for name, index in exported.items()}


def _module_name(module: bytes) -> str:
    for kind, content in sections(module):
        reader = Reader(content)
        is_names = kind == Section.CUSTOM and reader.read_bytes() == b"name"
        if is_names and reader.byte() == _MODULE_NAME:
            return Reader(reader.read_bytes()).read_bytes().decode()
    return ""
