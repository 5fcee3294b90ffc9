"""The `native` and `process` backends, which run a team in a jailed child process.

`native` requires every isolation layer: bubblewrap, Landlock, a system call allowlist and resource
limits. It is meant for servers whose operators trust those layers. `process` offers light
isolation, using whichever layers the machine has.

Agents run fast and can use packages that the operator has installed. However, time is measured as
CPU time, so results may differ between machines.
"""

from __future__ import annotations

import os
import signal
from dataclasses import replace
from math import ceil
from pathlib import Path
from typing import Any

from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.interface import BackendUnavailable, HostFault, TeamFault, TeamSetup
from pacman_engine.teams.runners.rpc_client import RpcTeam, call_fault, timeout_fault
from pacman_engine.teams.upload.archive import TeamArchive
from pymw_bridge.interpreter.native.channel import Closed, Stalled, TooSlow
from pymw_bridge.interpreter.native.client import JailClient
from pymw_bridge.interpreter.native.frames import BadFrame
from pymw_bridge.interpreter.native.isolation_layers import LAYERS, missing_layers
from pymw_bridge.interpreter.native.limits import ProcessLimits
from pymw_bridge.interpreter.native.process import NotIsolated, NotStarted, Program, TooFull

PACKAGES = "NATIVE_PACKAGES"
_ENGINE = Path(__file__).resolve().parents[2]
_PROGRAM = Program("pacman_engine.teams.runners.native_guest", (_ENGINE,))
# Margin on the OS CPU limit, which exists to stop orphaned processes. A team must never reach it.
_SPARE_SECONDS = 120


class JailedTeam(RpcTeam):
    """A `Team` that runs in a jailed child process with the given isolation `layers`.

    The constructor does not wait for the process, so both teams can start in parallel. A failure to
    start (`HostFault`) or to isolate (`BackendUnavailable`) is raised by the first call. The
    constructor raises `BackendUnavailable` if `NATIVE_PACKAGES` is not a folder.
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
            self.cell = JailClient(
                _PROGRAM,
                self.files,
                replace(limits, cpu_seconds=ceil(setup.seconds) + _SPARE_SECONDS),
                packages=packages_folder(),
                exclude_cpu_wait=setup.patient,
                outputs=self._output.outputs,
                layers=layers,
            )
        except NotIsolated as error:
            raise _not_isolated(error) from error

    def ready(self) -> None:
        """Wait until the process has sandboxed itself.

        Raises `HostFault` if it did not start, or `BackendUnavailable` if it could not be isolated.
        """
        try:
            self.cell.ready()
        except NotStarted as error:
            raise HostFault(f"A team's process did not start: {error}") from error
        except NotIsolated as error:
            raise _not_isolated(error) from error

    def ask(self, request: list[Any], seconds: float) -> tuple[Any, float]:
        """Send a request, wait at most `seconds`, and return `(reply, seconds taken)`."""
        if self._late:
            raise HostFault("A team's process has not yet answered the previous request.")
        self.ready()
        try:
            return self.cell.ask(request, seconds)
        except TooSlow as error:
            self._late = True
            raise timeout_fault(request[0], seconds, self.cell.seconds) from error
        except Stalled as error:
            raise HostFault(
                "The match has no result because this machine is overloaded: a team's process "
                f"got almost no CPU time for {error.seconds:.0f} seconds."
            ) from error
        except (Closed, BadFrame, TooFull) as error:
            raise self._fault(request[0], error, self.cell.seconds) from error

    def _fault(self, call: str, error: Exception, taken: float) -> TeamFault:
        """Return the `TeamFault`, or raise `HostFault` if the team is not to blame."""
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
            # seccomp stops the team from sending SIGKILL, so the signal came from outside.
            raise HostFault(
                "A team's process was killed by another program. The machine may be out of memory."
            )
        return call_fault(call, FaultKind.EXIT, _exit_message(code), taken)

    def close(self) -> None:
        self.cell.close()


def _not_isolated(error: NotIsolated) -> BackendUnavailable:
    return BackendUnavailable(
        f"A team's process could not be isolated: {error}. Use the wasm backend instead."
    )


def _exit_message(code: int) -> str:
    if code >= 0:
        return f"The agent's process exited with code {code}."
    try:
        name = signal.Signals(-code).name
    except ValueError:
        name = str(-code)
    return f"The agent's process crashed with signal {name}."


def require_native() -> None:
    """Raise `BackendUnavailable`, naming the missing isolation layers, unless all are available."""
    packages_folder()
    missing = "; and ".join(missing_layers().values())
    if missing:
        raise BackendUnavailable(
            f"The native backend is not available, because this system lacks {missing}. Use the "
            "wasm backend, which has no system requirements."
        )


def packages_folder() -> Path | None:
    """Return the `NATIVE_PACKAGES` folder, whose packages jailed agents can import, if set.

    Raises `BackendUnavailable` if the environment variable does not name a folder.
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
