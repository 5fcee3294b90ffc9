"""A team in a jailed process: the backends ``native`` and ``process``.

For ``native`` bubblewrap, Landlock, a list of allowed system calls and limits are all there, or
nothing runs: for servers whose operators trust them with it. For ``process``, which is light
isolation, it is whatever of them this machine has. Agents are fast and may use packages that the
operator has installed, but time is processor time, so no two machines need agree on a result.
"""

from __future__ import annotations

import os
import signal
from dataclasses import replace
from math import ceil
from pathlib import Path
from typing import Any

from pacman_engine.faults import FaultKind
from pacman_engine.teams.interface import BackendUnavailable, HostFault, TeamFault, TeamSetup
from pacman_engine.teams.runners.rpc_client import CallingTeam, call_fault, too_slow
from pacman_engine.teams.upload.archive import TeamArchive
from pymw_bridge.interpreter.native.channel import Closed, Stalled, TooSlow
from pymw_bridge.interpreter.native.client import Cell
from pymw_bridge.interpreter.native.frames import BadFrame
from pymw_bridge.interpreter.native.layers import LAYERS, missing_layers
from pymw_bridge.interpreter.native.limits import ProcessLimits
from pymw_bridge.interpreter.native.process import NotIsolated, NotStarted, Program, TooFull

PACKAGES = "NATIVE_PACKAGES"
_ENGINE = Path(__file__).resolve().parents[2]
_PROGRAM = Program("pacman_engine.teams.runners.native_guest", (_ENGINE,))
# The system's limit is only for a process that nobody watches any more: a team must never meet it.
_SPARE_SECONDS = 120


class JailedTeam(CallingTeam):
    """A team in a `Cell` of these ``layers``; see ``driver.Team``.

    Opening does not wait for the process, so that two teams start side by side: that it could not
    be started or isolated (HostFault, BackendUnavailable) is known at the first call. Raises what
    `packages_folder` does.
    """

    def __init__(
        self,
        archive: TeamArchive,
        setup: TeamSetup,
        limits: ProcessLimits | None = None,
        *,
        layers: tuple[str, ...] = LAYERS,
    ) -> None:
        super().__init__(setup, archive.main, archive.files)
        self._late = False
        limits = limits or ProcessLimits()
        try:
            self.cell = Cell(
                _PROGRAM,
                archive.files,
                replace(limits, cpu_seconds=ceil(setup.seconds) + _SPARE_SECONDS),
                packages=packages_folder(),
                patient=setup.patient,
                outputs=self._output.outputs,
                layers=layers,
            )
        except NotIsolated as error:
            raise _not_isolated(error) from error

    def ready(self) -> None:
        """Wait until the process has shut itself in; HostFault or BackendUnavailable if not."""
        try:
            self.cell.ready()
        except NotStarted as error:
            raise HostFault(f"A team's process did not start: {error}") from error
        except NotIsolated as error:
            raise _not_isolated(error) from error

    def ask(self, request: list[Any], seconds: float) -> tuple[Any, float]:
        """Send a request and wait for its reply, for ``seconds`` at most."""
        if self._late:
            raise HostFault("A team's process has not yet answered the previous request.")
        self.ready()
        try:
            return self.cell.ask(request, seconds)
        except TooSlow as error:
            self._late = True
            raise too_slow(request[0], seconds, self.cell.seconds) from error
        except Stalled as error:
            raise HostFault(
                "The match has no result because this machine is overloaded: a team's process "
                f"got almost no CPU time for {error.seconds:.0f} seconds."
            ) from error
        except (Closed, BadFrame, TooFull) as error:
            raise self._fault(request[0], error, self.cell.seconds) from error

    def _fault(self, call: str, error: Exception, taken: float) -> TeamFault:
        """The fault of a process that went wrong; raises HostFault if that is not its doing."""
        if isinstance(error, TooFull):
            return call_fault(call, FaultKind.MEMORY, str(error), taken)
        if isinstance(error, BadFrame):
            return call_fault(call, FaultKind.REPLY, f"It sent {error}.", taken)
        code = self.cell.process.exit_code()
        if code is None:
            return call_fault(
                call,
                FaultKind.REPLY,
                "The agent's process closed its connection to the referee.",
                taken,
            )
        if code == -signal.SIGKILL and "seccomp" in self.cell.layers:
            # It could not have done that itself: the system or somebody killed it.
            raise HostFault(
                "A team's process was killed by another program. The machine may be out of memory."
            )
        return call_fault(call, FaultKind.EXIT, _ending(code), taken)

    def close(self) -> None:
        """End the process."""
        self.cell.close()


def _not_isolated(error: NotIsolated) -> BackendUnavailable:
    """That a wall is missing, to those who chose the backend."""
    return BackendUnavailable(
        f"A team's process could not be isolated: {error}. Use the wasm backend instead."
    )


def _ending(code: int) -> str:
    if code >= 0:
        return f"The agent's process exited with code {code}."
    try:
        name = signal.Signals(-code).name
    except ValueError:
        name = str(-code)
    return f"The agent's process crashed with signal {name}."


def require_native() -> None:
    """Raise `BackendUnavailable`, naming every missing layer, unless the jail is complete here."""
    packages_folder()
    missing = "; and ".join(missing_layers().values())
    if missing:
        raise BackendUnavailable(
            f"The native backend is not available, because this system lacks {missing}. Use the "
            "wasm backend, which has no system requirements."
        )


def packages_folder() -> Path | None:
    """The folder in $NATIVE_PACKAGES, whose packages jailed agents can import; None for none.

    Raises BackendUnavailable if there is no such folder.
    """
    text = os.environ.get(PACKAGES, "")
    if not text:
        return None
    folder = Path(text).resolve()
    if not folder.is_dir():
        raise BackendUnavailable(
            f"{PACKAGES} is set to {text!r}, which is not a folder. Create the folder with `pip "
            "install --target`, or unset the variable."
        )
    return folder
