"""Makes the interpreter of a finished image quicker, without a compiler: it is changed in place."""

from __future__ import annotations

import hashlib
from pathlib import Path

from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.fastpaths.binary import Kind, joined, sections
from pymw_bridge.interpreter.fastpaths.functions import replace_functions
from pymw_bridge.interpreter.fastpaths.module import Module

__all__ = ["key", "quickened"]

_HERE = Path(__file__).parent
_MODULE = 1
_KNOWN_BY = "PyObject_RichCompare"


def key() -> str:
    """SHA-256 over all that decides what is changed."""
    digest = hashlib.sha256()
    for path in sorted(path for path in _HERE.iterdir() if path.suffix in (".py", ".wat")):
        digest.update(f"{path.name}\0".encode() + path.read_bytes())
    return digest.hexdigest()


def quickened(image: bytes) -> bytes:
    """The same image with an interpreter that does the same in less time.

    `ImageError` if it is not the interpreter that the changes were written for.
    """
    parts = list(sections(image))
    for place, (kind, content) in enumerate(parts):
        if kind == _MODULE and _KNOWN_BY in (module := Module(content)).exports(Kind.FUNCTION):
            replace_functions(module, (_HERE / "comparisons.wat").read_text("utf-8"))
            parts[place] = _MODULE, bytes(module)
            return joined(image, parts)
    raise ImageError("This runtime image contains no Python interpreter to optimise.")
