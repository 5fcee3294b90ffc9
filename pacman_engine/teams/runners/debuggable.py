"""The `none` backend for a person who may stop the team in a debugger."""

from __future__ import annotations

import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from pacman_engine.teams.interface import TeamSetup
from pacman_engine.teams.loader.unused_imports import stub_failed_import
from pacman_engine.teams.runners.debugger import DebugSession
from pacman_engine.teams.runners.inprocess import DRAWINGS, InProcessTeam
from pacman_engine.teams.runners.local_server import LocalServer
from pacman_engine.teams.upload.archive import TeamArchive

_PLAYING = ("load", "create", "start", "act", "final")


class DebuggableTeam(InProcessTeam):
    """An `InProcessTeam` whose calls take no match time once a debugger has been attached.

    Pauses cannot be told apart from work, and tracing slows both teams, so no time is counted at
    all. The team's output is then also shown at once, because it includes pdb's prompt. `sources`
    maps each name in the archive to the user's original file.
    """

    def __init__(
        self,
        archive: TeamArchive,
        sources: Mapping[str, Path],
        session: DebugSession,
        setup: TeamSetup,
    ) -> None:
        super().__init__(archive, setup)
        self._session = session
        self._terminal = sys.stderr
        self._guest = _DebuggableServer(self._folder, session)
        session.add_copy(self._folder, sources)

    def ask(self, request: list[Any], seconds: float) -> tuple[Any, float]:
        self._session.poll()
        return super().ask(request, seconds)

    def _seconds_since(self, began: float) -> float:
        return 0.0 if self._session.poll() else super()._seconds_since(began)

    def _write(self, stream: int, text: str) -> None:
        super()._write(stream, text)
        if stream != DRAWINGS and self._session.poll():
            self._terminal.write(text.encode("latin-1").decode("utf-8", "replace"))
            self._terminal.flush()

    def close(self) -> None:
        self._session.remove_copy(self._folder)
        super().close()


class _DebuggableServer(LocalServer):
    """Undoes `DebugSession.rename` after an error, so that a debugger does not alter the report."""

    def __init__(self, folder: Path, session: DebugSession) -> None:
        super().__init__(folder)
        self._session = session

    def reply(self, request: list[Any]) -> dict[str, Any]:
        return super().reply(["debugged", *request])

    def _debugged(self, call: str, *arguments: Any) -> Any:
        if call not in _PLAYING:  # a question about a match that has ended
            self._session.restore_names(Path(self.folder))
        while True:
            try:
                return getattr(self, f"_{call}")(*arguments)
            except BaseException as error:
                self._session.restore_names(Path(self.folder))
                quitting = getattr(sys.modules.get("bdb"), "BdbQuit", KeyboardInterrupt)
                self._session.was_quit |= isinstance(error, (KeyboardInterrupt, quitting))
                # Under the user's file names, the loader could not tell whose import had failed.
                may_retry = self._session.active and call == "load"
                if not (may_retry and isinstance(error, ImportError) and stub_failed_import(error)):
                    raise
