"""Adapts numpy to the sandbox, in runtime images that include numpy."""

from __future__ import annotations

import sys
from importlib import import_module
from typing import Any

from pymw_bridge.interpreter.guest import build_imports

MODULES = [
    "numpy",
    "numpy.fft",
    "numpy.linalg",
    "numpy.ma",
    "numpy.matlib",
    "numpy.polynomial",
    "numpy.random",
    "numpy.rec",
    "numpy.testing",
    "numpy.typing",
    # Modules that numpy or an old pickle imports lazily.
    "numpy.core.multiarray",
    "numpy.core.numeric",
    "numpy.random._pickle",
]


def modules() -> list[str]:
    """Return the numpy modules to preload, or `[]` if the runtime image does not include numpy."""
    if not build_imports.exists(f"{build_imports.ROOT}/numpy/__init__.py"):
        return []
    numpy: Any = import_module("numpy")
    # f2py needs a compiler, and `from numpy import *` would try to import it.
    numpy.__all__.remove("f2py")
    return MODULES


def install() -> None:
    """Make numpy use Python's file objects, because the C library cannot see in-memory files."""
    if "numpy" in sys.modules:
        formats: Any = sys.modules["numpy.lib._format_impl"]
        formats.isfileobj = lambda file: False
        openers: Any = sys.modules["numpy.lib._datasource"]._file_openers
        openers._file_openers[None] = open
