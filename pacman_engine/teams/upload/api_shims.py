"""Shims: small modules such as `util.py` that let a team's folder import the API and library.

Shims exist for editors, tests and notebooks. Matches do not need them, so they are not part of a
submission. A shim to which a student has added code is an ordinary file.
"""

from __future__ import annotations

import codecs
import re

from pacman_engine.agent_api.importing import FLAT_NAMES, STUBS_PACKAGE
from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.junk import LIBRARY_COPY
from pacman_engine.teams.upload.unzip import Member

_HEADER = """\
# Created by `pacman-engine new`, so that editors, tests and notebooks find the {}.
# This file is not submitted. Put your own code in other files.
"""
_TESTING = "pacman_engine.match.testing"  # The image's build would follow an import in the text.
_LIBRARY_CODE = """\
from typing import TYPE_CHECKING

from {testing} import import_from_library

if TYPE_CHECKING:
    from {folder}.{name} import *  # type: ignore  # noqa

import_from_library(__name__)
"""
_COMMENT = re.compile(rb"#[^\r\n]*")
_MAX_BYTES = 1_000


def shim_text(name: str) -> str:
    """Return the shim for `name`, which is a module of the API or else of a course's library."""
    if name not in FLAT_NAMES:
        code = _LIBRARY_CODE.format(testing=_TESTING, folder=LIBRARY_COPY, name=name)
        return _HEADER.format("course's library") + code
    code = f"from {STUBS_PACKAGE}.{FLAT_NAMES[name].rpartition('.')[2]} import *"
    return f"{_HEADER.format('agent API')}{code}  # type: ignore  # noqa\n"


def is_shim(member: Member) -> bool:
    """Return True for a shim, even if Git or a formatter has changed its white space."""
    name, _, extension = member.path.rpartition("/")[2].partition(".")
    if extension != "py" or not name.isidentifier() or member.fault or member.size > _MAX_BYTES:
        return False
    try:
        source = member.read().removeprefix(codecs.BOM_UTF8)
    except ArchiveError:
        return False  # The error is reported if the file turns out to be needed.
    return _words(source) == _words(shim_text(name).encode())


def _words(source: bytes) -> list[bytes]:
    return _COMMENT.sub(b"", source).split()
