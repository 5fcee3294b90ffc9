"""Replaces the addresses of static variables with constants, once a library has been linked.

CPython is compiled as a shared library, so it reads each address from an imported global. That
costs two memory accesses, and hides the address from the code generator.
"""

from __future__ import annotations

from collections.abc import Sequence

from pymw_bridge.interpreter.binary.encoding import Kind
from pymw_bridge.interpreter.binary.instructions import Body, Op, constant, operand
from pymw_bridge.interpreter.binary.linked_image import LinkedImage

_LINKER_NAMES = {"__memory_base": "memory_base", "__table_base": "table_base"}
_ONLY_VARIABLE = "__stack_pointer"


def fold_addresses(image: LinkedImage, library: str, bodies: Sequence[Body]) -> None:
    """Replace reads of known addresses with constants in `bodies`, the library's functions."""
    module = image.module_named(library)
    imported = [
        None
        if name == _ONLY_VARIABLE
        else image.address(f"{library}:{_LINKER_NAMES.get(name, name)}")
        for name in module.imports(Kind.GLOBAL)
    ]
    known = [None if value is None else constant(value) for value in module.global_values(imported)]
    for body in bodies:
        body.instructions = [
            (one[0] == Op.GLOBAL_GET and known[operand(one)]) or one for one in body.instructions
        ]
