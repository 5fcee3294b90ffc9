"""Support for pdb, `breakpoint()` and editors' debuggers in the commands that play matches."""

from __future__ import annotations

import contextlib
import os
import sys
from collections.abc import Iterator, Mapping
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any, TextIO

from pacman_engine.client.terminal import is_terminal
from pacman_engine.teams.backends import Opener, opener
from pacman_engine.teams.runners.debugger import (
    DebugSession,
    debugger_is_attached,
    editor_is_attached,
)
from pacman_engine.teams.upload.canonical_zip import TeamArchive

if TYPE_CHECKING:
    from pacman_engine.runtime import Image

_NO_LIMITS = "Note: A debugger is attached, so time limits are not enforced."
_OUT_OF_REACH = "Note: To stop at breakpoints in your team, add --sandbox none."


@contextlib.contextmanager
def debug_session(sandbox: str) -> Iterator[DebugSession]:
    """Yield the `DebugSession` for a command's teams, and handle `breakpoint()` meanwhile.

    `breakpoint()` opens pdb on the real terminal, unless an editor or `PYTHONBREAKPOINT` takes
    over.
    """
    session = DebugSession(partial(_note, sys.stderr, _NO_LIMITS))
    if sandbox == "none":
        session.poll()
    elif debugger_is_attached():
        _note(sys.stderr, _OUT_OF_REACH)
    before = sys.breakpointhook
    if "PYTHONBREAKPOINT" not in os.environ and not editor_is_attached():
        sys.breakpointhook = partial(_stop, session)
    try:
        yield session
    finally:
        sys.breakpointhook = before


def debuggable_opener(
    session: DebugSession,
    sandbox: str,
    image: Image | None,
    archive: TeamArchive,
    sources: Mapping[str, Path],
) -> Opener:
    """Like `opener`, but unsandboxed teams stop at breakpoints in the user's files, `sources`."""
    if sandbox != "none":
        return opener(sandbox, archive, image)
    from pacman_engine.teams.runners.debuggable import DebuggableTeam  # imports the whole agent API

    return partial(DebuggableTeam, archive, sources, session)


def _note(stream: TextIO, text: str) -> None:
    print("\r" * is_terminal(stream) + text, file=stream, flush=True)  # overwrites a progress line


def _stop(session: DebugSession, /, *arguments: Any, **options: Any) -> None:
    import pdb  # slow to import and rarely needed

    debugger = pdb.Pdb(stdin=sys.__stdin__, stdout=sys.__stdout__)
    session.attach(debugger)
    debugger.set_trace(sys._getframe(1))
