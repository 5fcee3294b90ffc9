"""The `native` and `process` backends, which run a team in a jailed child process.

`native` requires every isolation layer: bubblewrap, Landlock, a system call allowlist and resource
limits. It is meant for servers whose operators trust those layers. `process` offers light
isolation, using whichever layers the machine has.

Agents run fast and can use packages that the operator has installed. However, time is measured as
CPU time, so results may differ between machines.
"""

from __future__ import annotations

import signal
from dataclasses import replace
from functools import partial
from itertools import count
from math import ceil
from pathlib import Path
from typing import Any

from pacman_engine.teams.diagnosis.limit_hints import exhausted_resource
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.interface import BackendUnavailable, HostFault, TeamFault, TeamSetup
from pacman_engine.teams.limits import Resource, ResourceLimits
from pacman_engine.teams.runners.native_packages import modules_to_import, packages_folder
from pacman_engine.teams.runners.rpc_client import RpcTeam, call_fault, timeout_fault
from pacman_engine.teams.upload.archive import TeamArchive
from pymw_bridge.interpreter.native.channel import Closed, Stalled, TooSlow
from pymw_bridge.interpreter.native.client import ImportFailed, JailClient
from pymw_bridge.interpreter.native.frames import BadFrame
from pymw_bridge.interpreter.native.isolation_layers import LAYERS, missing_layers
from pymw_bridge.interpreter.native.limits import MEGABYTE, ProcessLimits
from pymw_bridge.interpreter.native.memory import TooMuchMemory
from pymw_bridge.interpreter.native.process import NotIsolated, NotStarted, Program, TooFull

_ENGINE = Path(__file__).resolve().parents[2]
_PROGRAM = Program("pacman_engine.teams.runners.native_guest", (_ENGINE,))
# Margin on the OS CPU limit, which exists to stop orphaned processes. A team must never reach it.
_SPARE_SECONDS = 120
_MAX_FAILED_IMPORTS = 4
_NO_THREADS = "The agent's process ended because it tried to start a thread, which is not allowed."


class JailedTeam(RpcTeam):
    """A `Team` that runs in a jailed child process with the given isolation `layers`.

    The constructor does not wait for the process, so both teams can start in parallel. A failure to
    start (`HostFault`) or to isolate (`BackendUnavailable`) is raised by the first call. The
    constructor raises `BackendUnavailable` if `NATIVE_PACKAGES` is not a folder. If `is_native` is
    false (the `process` backend, for development), hints are worded for the WebAssembly sandbox.
    """

    _limits: ResourceLimits

    def __init__(
        self,
        archive: TeamArchive,
        setup: TeamSetup,
        limits: ProcessLimits | None = None,
        *,
        layers: tuple[str, ...] = LAYERS,
        is_native: bool = True,
    ) -> None:
        super().__init__(setup, archive.main, archive.files)
        self._late = False
        limits = replace(
            limits or ProcessLimits(), cpu_seconds=ceil(setup.seconds) + _SPARE_SECONDS
        )
        self._limits = _as_shown(limits, is_native=is_native)
        packages = packages_folder()
        self._imports = modules_to_import(self.files, archive.main, packages) if packages else []
        self._new_client = partial(
            JailClient,
            _PROGRAM,
            self.files,
            limits,
            packages=packages,
            exclude_cpu_wait=setup.patient,
            outputs=self._output.outputs,
            layers=layers,
        )
        try:
            self.cell = self._new_client(imports=self._imports)
        except NotIsolated as error:
            raise _not_isolated(error) from error

    def ready(self) -> None:
        """Wait until the process has sandboxed itself and imported the team's packages.

        Raises `HostFault` if it did not start, or `BackendUnavailable` if it could not be isolated.
        """
        try:
            self._await_process()
        except NotStarted as error:
            raise HostFault(f"A team's process did not start: {error}") from error
        except NotIsolated as error:
            raise _not_isolated(error) from error

    def _await_process(self) -> None:
        """Wait for the process. If preloading a module fails, restart it without that module.

        Such a failure must not void the match, because the team chooses the modules. The failure is
        not a forfeit either, because the team may never execute the import.
        """
        for failures in count(1):
            try:
                return self.cell.ready()
            except ImportFailed as error:
                at = self._imports.index(error.module)
                later = self._imports[at + 1 :] if failures < _MAX_FAILED_IMPORTS else []
                self._imports[at:] = [m for m in later if not m.startswith(f"{error.module}.")]
                self.cell = self._new_client(imports=self._imports)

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
        except (Closed, BadFrame, TooFull, TooMuchMemory) as error:
            fault = self._fault(request[0], error, self.cell.seconds)
            fault.limits = self._limits
            raise fault from error

    def _raise_any_fault(self, call: str, reply: Any, seconds: float) -> None:
        try:
            super()._raise_any_fault(call, reply, seconds)
        except TeamFault as fault:
            # torch and numpy report a full folder without its cause.
            if fault.error in ("OSError", "RuntimeError") and self.cell.process.is_folder_full():
                fault.exhausted = Resource.FILES
            raise

    def _fault(self, call: str, error: Exception, taken: float) -> TeamFault:
        """Return the `TeamFault`, or raise `HostFault` if the team is not to blame."""
        if isinstance(error, TooFull):
            return _exhausted(call_fault(call, FaultKind.MEMORY, str(error), taken), Resource.FILES)
        if isinstance(error, TooMuchMemory):
            self._late = True  # It must not run again.
            return self._out_of_memory(call, taken)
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
        resource = exhausted_resource(self.cell.last_stderr())
        if resource is Resource.THREADS:
            return _exhausted(call_fault(call, FaultKind.EXIT, _NO_THREADS, taken), resource)
        if resource is Resource.MEMORY or self.cell.memory_was_nearly_full:
            return self._out_of_memory(call, taken)
        return call_fault(call, FaultKind.EXIT, _exit_message(code), taken)

    def _out_of_memory(self, call: str, taken: float) -> TeamFault:
        message = f"The agent's process reached the memory limit of {self._limits.memory}."
        return _exhausted(call_fault(call, FaultKind.MEMORY, message, taken), Resource.MEMORY)

    def close(self) -> None:
        self.cell.close()


def _as_shown(limits: ProcessLimits, *, is_native: bool) -> ResourceLimits:
    return ResourceLimits(
        memory=f"{limits.memory // MEGABYTE} MB",
        written=f"{limits.folder_bytes // MEGABYTE} MB",
        files=limits.folder_entries,
        open_files=limits.open_files,
        is_native=is_native,
    )


def _exhausted(fault: TeamFault, resource: Resource) -> TeamFault:
    fault.exhausted = resource
    return fault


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
