"""Replaces functions of a compiled WebAssembly module with functions written in the text format."""

from __future__ import annotations

import re
from collections.abc import Mapping

from pymw_bridge.interpreter.binary.encoding import Kind
from pymw_bridge.interpreter.binary.linked_image import unsupported_build
from pymw_bridge.interpreter.binary.module import Module

_DEFINED = re.compile(r"\(func \$([^\s()]+)")
_USED = re.compile(r"\b(call|global\.get) \$([^\s()]+)")


def replace_functions(
    module: Module, text: str, constants: Mapping[str, int] | None = None
) -> dict[str, int]:
    """Patch `module` in place with `text`, a list of functions in the WebAssembly text format.

    A function that has the name of an export replaces that export, and can call the original as
    `$plain:NAME`. Other functions are added. `text` may read the globals that the module imports,
    and `constants` as if they were globals. Return the indices of the added functions by name.

    Raises `ImageError` if `text` refers to a name that the module lacks.
    """
    from wasmtime import wat2wasm

    functions, first = module.functions(), len(module.imports(Kind.FUNCTION))
    exported = module.exports(Kind.FUNCTION)
    defined = _DEFINED.findall(text)
    added = {
        f"plain:{name}" if name in exported else name: index
        for index, name in enumerate(defined, first + len(functions))
    }
    imported = {name: index for index, name in enumerate(module.imports(Kind.GLOBAL))}
    indices = imported | exported | added

    def use(found: re.Match[str]) -> str:
        if constants and found[2] in constants:
            return f"i32.const {constants[found[2]]}"
        if found[2] not in indices:
            raise unsupported_build(f"it has no {found[2]}")
        return f"{found[1]} {indices[found[2]]}"

    written = Module(bytes(wat2wasm(f"(module {_USED.sub(use, text)})"))).functions()
    for name, function in zip(defined, written, strict=True):
        if name in exported:
            position = exported[name] - first
            if function.signature != functions[position].signature:
                raise unsupported_build(f"{name} has an unexpected signature")
            functions[position], function = function, functions[position]
        functions.append(function)
    module.replace_functions(functions)
    return added
