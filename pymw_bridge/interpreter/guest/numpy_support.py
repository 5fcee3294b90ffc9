"""numpy in a guest, where the image has it."""

from __future__ import annotations

import os
import sys
from importlib import import_module
from typing import Any

_BAKED = __file__.partition("/pymw_bridge/")[0]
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
    # What numpy itself, or an old pickle, imports only when it is needed.
    "numpy.core.multiarray",
    "numpy.core.numeric",
    "numpy.random._pickle",
]


def modules() -> list[str]:
    """What there is to import of it: nothing, unless it was compiled for this interpreter.

    The builder of images also finds the packages of the Python that runs it.
    """
    if not os.path.isdir(f"{_BAKED}/numpy"):
        return []
    numpy: Any = import_module("numpy")
    numpy.__all__.remove("f2py")  # needs a compiler; `from numpy import *` would look for it
    return MODULES


def install() -> None:
    """Let it use Python's files: on its own it asks the C library, which has none."""
    if "numpy" in sys.modules:
        formats: Any = sys.modules["numpy.lib._format_impl"]
        formats.isfileobj = lambda file: False
        openers: Any = sys.modules["numpy.lib._datasource"]._file_openers
        openers._file_openers[None] = open
