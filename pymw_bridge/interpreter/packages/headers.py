"""Generates CPython 3.14 headers for WASI by patching the headers of the host's Python.

No package index provides these headers. Those of Python 3.15 fit once the changes to a few
structures and constants are undone. `c/sizes.c` checks the structures against the sizes that the
sandbox's interpreter reports.
"""

from __future__ import annotations

import re
import shutil
import sys
import sysconfig
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from pymw_bridge.interpreter.errors import ImageError

SANDBOX, NEWEST = 14, 15
_THREAD_STATE, _BYTE_ARRAY = "cpython/pystate.h", "cpython/bytearrayobject.h"
_UNUSED = r"unused_\g<0>"

EDITS = (
    ("cpython/object.h", r"_Py_iteritemfunc _tp_iteritem;", ""),
    ("slots_generated.h", r"(_Py_SLOT_COMPAT_VALUE\(OLD, NEW\)) NEW", r"\1 OLD"),
    (_THREAD_STATE, r"int gil_requested;", ""),
    (_THREAD_STATE, r"struct _PyInterpreterFrame \*(base|last_profiled)_frame;", ""),
    (_THREAD_STATE, r"uintptr_t last_profiled_frame_seq;", ""),
    (_BYTE_ARRAY, r"PyObject \*ob_bytes_object;", ""),
    # An empty bytearray has no buffer in 3.14.
    (_BYTE_ARRAY, r"_PyByteArray_CAST\(op\)->ob_start", "PyByteArray_AsString(op)"),
    # numpy and Cython define these for themselves where Python lacks them.
    ("cpython/bytesobject.h", r"\bPyBytesWriter", _UNUSED),
    ("cpython/dictobject.h", r"\bPy(Frozen|Any)Dict", _UNUSED),
    ("cpython/object.h", r"\bPyUnstable_SetImmortal", _UNUSED),
    ("cpython/tupleobject.h", r"\bPyTuple_FromArray", _UNUSED),
    ("cpython/unicodeobject.h", r"\bPyUnstable_Unicode_GET_CACHED_HASH", _UNUSED),
    ("sysmodule.h", r"\bPySys_Get(Optional)?Attr", _UNUSED),
)
"""Patches that turn the headers of 3.15 into those of 3.14, as (file, regex, replacement)."""


def host_headers() -> Path:
    """Return the host Python's header folder. Raise `ImageError` if it is missing or
    unsupported.
    """
    folder = Path(sysconfig.get_path("include"))
    ours = f"Python {sys.version_info[0]}.{sys.version_info[1]}"
    if not SANDBOX <= sys.version_info[1] <= NEWEST:
        raise ImageError(
            f"Building numpy for the sandbox requires Python 3.{SANDBOX} or 3.{NEWEST}, but this is"
            f" {ours}."
        )
    if not (folder / "Python.h").is_file():
        raise ImageError(
            f"Building numpy for the sandbox requires the C headers for {ours}. Install them first."
            " Linux distributions have them in a package such as python3-dev."
        )
    return folder


def make(base: Path, settings: Mapping[str, Any], folder: Path) -> None:
    """Copy the headers from `base` to `folder` and patch them for the sandbox's interpreter.

    `settings` are that interpreter's `sysconfig` variables.
    """
    shutil.copytree(base, folder)
    minor = _edit(folder / "patchlevel.h", r"(PY_MINOR_VERSION\s+)(\d+)", rf"\g<1>{SANDBOX}")
    _edit(folder / "patchlevel.h", r'(PY_VERSION\s+)"([^"]+)"', rf'\g<1>"3.{SANDBOX}.0"')
    (folder / "pyconfig.h").write_text(_configuration(settings))
    if int(minor) > SANDBOX:
        for name, pattern, new in EDITS:
            _edit(folder / name, pattern, new)


def _edit(path: Path, pattern: str, new: str) -> str:
    """Replace every match of a regex in the file, and return the last group of the first match."""
    text = path.read_text("utf-8")
    found = re.search(pattern, text)
    if found is None:
        raise ImageError(
            f"This Python's C headers are not supported: cannot apply the edit {new!r} to"
            f" {path.name}."
        )
    path.write_text(re.sub(pattern, new, text), "utf-8")
    return found[found.lastindex or 0]


def _configuration(settings: Mapping[str, Any]) -> str:
    """Return the content of `pyconfig.h`, generated from the interpreter's `sysconfig`
    variables.
    """
    ours = re.compile(r"HAVE_|SIZEOF_|ALIGNOF_|WITH_|P[Yy]_|DOUBLE_IS|RETSIGTYPE|STDC_|TM_|TIME_")
    defined = {
        name: value
        for name, value in sorted(settings.items())
        if ours.match(name) and isinstance(value, int) and value
    }
    lines = [f"#define {name} {value}" for name, value in defined.items()]
    guard = "Py_PYCONFIG_H"
    begin = [f"#ifndef {guard}", f"#define {guard}"]
    return "\n".join([*begin, *lines, "#endif", ""])
