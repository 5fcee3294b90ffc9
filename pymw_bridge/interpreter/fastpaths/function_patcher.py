"""Replaces functions of a compiled WebAssembly module with functions written in the text format."""

from __future__ import annotations

import re

from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.fastpaths.binary import Kind
from pymw_bridge.interpreter.fastpaths.module import Module

_DEFINED = re.compile(r"\(func \$([^\s()]+)")
_USED = re.compile(r"\b(call|global\.get) \$([^\s()]+)")


def replace_functions(module: Module, text: str) -> None:
    """Patch `module` in place with the functions that `text` defines in WebAssembly text format.

    A function that has the name of an export replaces that export, and can call the original as
    `$plain:NAME`. Other functions are added. `text` may use the globals that the module imports.
    Raises `ImageError` if `text` refers to a name that the module lacks.
    """
    from wasmtime import wat2wasm

    functions, first = module.functions(), len(module.imports(Kind.FUNCTION))
    exported = module.exports(Kind.FUNCTION)
    indices = {name: index for index, name in enumerate(module.imports(Kind.GLOBAL))} | exported
    defined = _DEFINED.findall(text)
    for index, name in enumerate(defined, first + len(functions)):
        indices[f"plain:{name}" if name in exported else name] = index

    def use(found: re.Match[str]) -> str:
        if found[2] not in indices:
            raise ImageError(
                f"This build of the interpreter is not supported: it has no {found[2]}."
            )
        return f"{found[1]} {indices[found[2]]}"

    written = Module(bytes(wat2wasm(_USED.sub(use, text)))).functions()
    for name, function in zip(defined, written, strict=True):
        if name in exported:
            position = exported[name] - first
            if function.signature != functions[position].signature:
                raise ImageError(
                    f"This build of the interpreter is not supported: {name} has an unexpected"
                    " signature."
                )
            functions[position], function = function, functions[position]
        functions.append(function)
    module.replace_functions(functions)
