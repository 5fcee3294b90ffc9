"""Speeds up CPython in a built runtime image by patching its WebAssembly, without a C compiler.

Start with `add_fast_paths` below. The replacement functions are in `comparisons.wat`.
"""

from __future__ import annotations

import hashlib
from pathlib import Path

from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.fastpaths.binary import Kind, assemble, sections
from pymw_bridge.interpreter.fastpaths.function_patcher import replace_functions
from pymw_bridge.interpreter.fastpaths.module import Module

__all__ = ["add_fast_paths", "key"]

_HERE = Path(__file__).parent
_MODULE_SECTION = 1
_MARKER_EXPORT = "PyObject_RichCompare"


def key() -> str:
    """Return the SHA-256 hex digest of this package's source, which identifies the patches."""
    digest = hashlib.sha256()
    for path in sorted(path for path in _HERE.iterdir() if path.suffix in (".py", ".wat")):
        digest.update(f"{path.name}\0".encode() + path.read_bytes())
    return digest.hexdigest()


def add_fast_paths(image: bytes) -> bytes:
    """Return a copy of the runtime image in which CPython's comparison functions are faster.

    Python code behaves the same. Raises `ImageError` if the image does not contain the CPython
    build that the patches were written for.
    """
    parts = list(sections(image))
    for index, (kind, content) in enumerate(parts):
        if kind == _MODULE_SECTION and _MARKER_EXPORT in (module := Module(content)).exports(
            Kind.FUNCTION
        ):
            replace_functions(module, (_HERE / "comparisons.wat").read_text("utf-8"))
            parts[index] = _MODULE_SECTION, bytes(module)
            return assemble(image, parts)
    raise ImageError("This runtime image contains no Python interpreter to optimise.")
