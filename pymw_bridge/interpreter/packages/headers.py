"""Generates CPython 3.14 headers for WASI by patching the headers of the host's Python.

No package index provides these headers, but those of any Python from 3.11 on need only two changes:

- A few structures are patched. `c/sizes.c` checks their sizes against the sizes that the sandbox's
  interpreter reports.
- Missing functions are declared in `c/newer.h`.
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

NEWER = Path(__file__).parent / "c" / "newer.h"
OLDEST, NEWEST = 11, 14
_IS_IMMORTAL = "(op->ob_refcnt >= (1L << 30))"
_TYPE, _TEXT = "cpython/object.h", "cpython/unicodeobject.h"

EDITS = (
    (11, _TYPE, r"vectorcallfunc tp_vectorcall;", r"\g<0> unsigned char tp_watched;"),
    (11, _TYPE, r"PyObject \*getitem;", r"\g<0> uint32_t getitem_version;"),
    (11, "object.h", r"\bop->ob_refcnt\+\+;", rf"if (!{_IS_IMMORTAL}) \g<0>"),
    (11, "object.h", r"if \((--op->ob_refcnt == 0)\)", rf"if (!{_IS_IMMORTAL} && \1)"),
    (11, _TEXT, r"wchar_t \*wstr; ", r""),
    (11, _TEXT, r"Py_ssize_t wstr_length; ", r""),
    (11, _TEXT, r"_PyASCIIObject_CAST\(\w+\)->wstr\b", r"((wchar_t *)0)"),
    (11, _TEXT, r"_PyCompactUnicodeObject_CAST(\(\w+\))->wstr_", r"_PyASCIIObject_CAST\1->"),
    (11, _TEXT, r"_PyASCIIObject_CAST\(\w+\)->state\.ready", r"1"),
    (12, _TYPE, r"unsigned char tp_watched;", r"\g<0> uint16_t tp_versions_used;"),
    (12, _TYPE, r"uint32_t getitem_version;", r"\g<0> PyObject *init;"),
    (13, _TYPE, r"char \*_ht_tpname;", r"\g<0> void *ht_token;"),
    (13, "cpython/tupleobject.h", r"PyObject_VAR_HEAD", r"\g<0> Py_hash_t ob_hash;"),
)
"""Header patches, as (last minor version that needs the patch, file, regex, replacement)."""


def host_headers() -> Path:
    """Return the host Python's header folder. Raise `ImageError` if it is missing or
    unsupported.
    """
    folder = Path(sysconfig.get_path("include"))
    ours = f"Python {sys.version_info[0]}.{sys.version_info[1]}"
    if not OLDEST <= sys.version_info[1] <= NEWEST:
        raise ImageError(
            f"Building numpy for the sandbox requires Python 3.{OLDEST} to 3.{NEWEST}, but this is"
            f" {ours}."
        )
    if not (folder / "Python.h").is_file():
        raise ImageError(
            f"Building numpy for the sandbox requires the C headers for {ours}. Install them first"
            " (Debian package: python3-dev)."
        )
    return folder


def make(base: Path, settings: Mapping[str, Any], folder: Path) -> None:
    """Copy the headers from `base` to `folder` and patch them for the sandbox's interpreter.

    `settings` are that interpreter's `sysconfig` variables.
    """
    shutil.copytree(base, folder)
    minor = _edit(folder / "patchlevel.h", r"(PY_MINOR_VERSION\s+)(\d+)", rf"\g<1>{NEWEST}")
    _edit(folder / "patchlevel.h", r'(PY_VERSION\s+)"([^"]+)"', rf'\g<1>"3.{NEWEST}.0"')
    (folder / "pyconfig.h").write_text(_configuration(settings, int(minor)))
    for last, name, pattern, new in EDITS:
        if int(minor) <= last:
            _edit(folder / name, pattern, new)
    if int(minor) in (12, 13):
        _edit(folder / "object.h", r"\(?op->ob_refcnt == _Py_IMMORTAL_REFCNT\)?", _IS_IMMORTAL)
    shutil.copyfile(NEWER, folder / NEWER.name)
    _edit(folder / "Python.h", r"#endif[^\n]*\s*\Z", rf'#include "{NEWER.name}"\n\g<0>')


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


def _configuration(settings: Mapping[str, Any], minor: int) -> str:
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
    begin = [f"#ifndef {guard}", f"#define {guard}", f"#define HEADERS_OF {minor}"]
    return "\n".join([*begin, *lines, "#endif", ""])
