"""The `none` backend, which runs a team in the current process. For trusted code and tests only.

The team is not isolated and cannot be interrupted, so time limits are checked only after a call
returns. Each team has its own random state, so it plays exactly as it would in a separate process.
"""

from __future__ import annotations

import contextlib
import random
import sys
from functools import partial
from importlib import import_module
from time import monotonic
from typing import Any

from pacman_engine.agent_api import debug_draw, importing
from pacman_engine.teams.diagnosis.native_only import imports
from pacman_engine.teams.interface import TeamSetup
from pacman_engine.teams.runners.local_server import LocalServer
from pacman_engine.teams.runners.process_state import ProcessState
from pacman_engine.teams.runners.rpc_client import RpcTeam, timeout_fault
from pacman_engine.teams.runners.text_files import AS_IN_SANDBOX
from pacman_engine.teams.upload.archive import TeamArchive
from pymw_bridge.interpreter.guest.streams import text_stream
from pymw_bridge.interpreter.native import workdir

DRAWINGS = 3
"""The number of the output stream that carries debug drawings."""


class _OpenTeams:
    """Reference count that keeps the agent API importable while any in-process team is open.

    The process's random state is restored only when the last team closes. Restoring it after every
    move would add 7% to a match of fast teams.
    """

    def __init__(self) -> None:
        self._users = 0
        self._stack = contextlib.ExitStack()

    def enter(self) -> None:
        if self._users == 0:
            self._stack.enter_context(importing.installed())
            self._stack.callback(random.setstate, random.getstate())
        self._users += 1

    def leave(self) -> None:
        self._users -= 1
        if self._users == 0:
            self._stack.close()


_open_teams = _OpenTeams()


def _import_numpy_early(archive: TeamArchive, setup: TeamSetup) -> None:
    """Import numpy before a team that needs it is loaded, or its first match would be unseeded."""
    if "numpy.random" not in sys.modules and imports(archive, "numpy", setup.library):
        text = AS_IN_SANDBOX.install()  # `loadtxt` keeps the `open` that it finds now
        try:
            with contextlib.suppress(Exception):  # the team's own import reports the error
                import_module("numpy.random")
        finally:
            text.install()


class InProcessTeam(RpcTeam):
    """A `Team` that runs in the current process without isolation."""

    def __init__(self, archive: TeamArchive, setup: TeamSetup) -> None:
        super().__init__(setup, archive.main, archive.files)
        self._folder = workdir.make()
        TeamArchive(self.files, archive.main).extract(self._folder)
        _import_numpy_early(archive, setup)
        _open_teams.enter()
        self._home = ProcessState(self._folder)
        self._guest = LocalServer(self._folder)
        self._random = random.getstate()
        self._streams: tuple[Any, ...] = (
            text_stream(1, self._write),
            text_stream(2, self._write),
            partial(self._write, DRAWINGS),
        )

    def ask(self, request: list[Any], seconds: float) -> tuple[Any, float]:
        """Execute the request in this process and return `(reply, seconds taken)`.

        The call cannot be interrupted, so a timeout is raised only after the call has returned.
        """
        began = monotonic()
        reply = self._reply(request)
        taken = self._seconds_since(began)
        # After Ctrl-C the traceback shows where the agent was stuck, which a timeout would hide.
        interrupted = reply.get("fault", {}).get("error") == "KeyboardInterrupt"
        if taken > seconds and not interrupted:
            raise timeout_fault(request[0], seconds, taken)
        return reply, taken

    def _seconds_since(self, began: float) -> float:
        return monotonic() - began

    def _reply(self, request: list[Any]) -> dict[str, Any]:
        """Execute a request with the team's process state, random state and output streams."""
        streams = sys.stdout, sys.stderr, debug_draw.note
        random.setstate(self._random)
        sys.stdout, sys.stderr, debug_draw.note = self._streams
        try:
            with self._home.entered():
                return self._guest.reply(request)
        finally:
            sys.stdout, sys.stderr, debug_draw.note = streams
            self._random = random.getstate()

    def _write(self, stream: int, text: str) -> None:
        self._output.outputs.keep(stream, text.encode("latin-1"))

    def close(self) -> None:
        """Delete the team's working directory."""
        if self._folder.exists():
            self._home.clear_caches()
            workdir.clear(self._folder)
            _open_teams.leave()
