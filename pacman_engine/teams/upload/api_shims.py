"""The one-line modules, such as `util.py`, through which a team's folder finds the agent API.

They exist for editors, tests and notebooks. A match has the API without them, so they are not part
of a submission. A shim to which a student has added code is an ordinary file.
"""

from __future__ import annotations

import codecs
import re

from pacman_engine.agent_api.importing import FLAT_NAMES, STUBS_PACKAGE
from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.unzip import Member

_HEADER = """\
# Created by `pacman-engine new`, so that editors, tests and notebooks find the agent API.
# This file is not submitted. Put your own code in other files.
"""
_COMMENT = re.compile(rb"#[^\r\n]*")
_MAX_BYTES = 1_000


def shim_text(name: str) -> str:
    """Return the shim for the API module that students import as `name`."""
    return f"{_HEADER}{_statement(name)}  # type: ignore  # noqa\n"


def is_shim(member: Member) -> bool:
    """Return True for a shim, even if Git or a formatter has changed its white space."""
    name, _, extension = member.path.rpartition("/")[2].partition(".")
    if extension != "py" or name not in FLAT_NAMES or member.fault or member.size > _MAX_BYTES:
        return False
    try:
        source = member.read().removeprefix(codecs.BOM_UTF8)
    except ArchiveError:
        return False  # The error is reported if the file turns out to be needed.
    return _COMMENT.sub(b"", source).split() == _statement(name).encode().split()


def _statement(name: str) -> str:
    return f"from {STUBS_PACKAGE}.{FLAT_NAMES[name].rpartition('.')[2]} import *"
