"""Client for a jailed process, which is paused except while it handles a request."""

from __future__ import annotations

import base64
import os
import signal
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from pymw_bridge.interpreter.native import bubblewrap
from pymw_bridge.interpreter.native.channel import Channel, Closed, Stalled, TooSlow
from pymw_bridge.interpreter.native.frames import BadFrame
from pymw_bridge.interpreter.native.isolation_layers import LAYERS
from pymw_bridge.interpreter.native.limits import ProcessLimits
from pymw_bridge.interpreter.native.memory import MemoryWatch
from pymw_bridge.interpreter.native.process import (
    BOOT_SECONDS,
    JailedProcess,
    NotIsolated,
    NotStarted,
    Program,
    TooFull,
)
from pymw_bridge.interpreter.native.stopwatch import Stopwatch
from pymw_bridge.interpreter.output_buffer import OutputBuffer, Outputs

_STDERR_TAIL_LENGTH = 500
_LAST_ERROR_LENGTH = 8_000  # An error message can be followed by a C stack trace.


class ImportFailed(NotStarted):
    """Importing `module` raised an exception, crashed or took too long. The process is closed."""

    def __init__(self, module: str) -> None:
        super().__init__(f"{module} could not be imported")
        self.module = module


class JailClient:
    """Starts one jailed (isolated) process and sends requests to it.

    The constructor does not wait for the process, so several processes can start in parallel.
    `files` maps relative paths to the files to create in the process's folder. `packages` is an
    optional folder of packages that the process may import in addition to the standard library.
    The modules in `imports` are imported from it before the process receives `files`, so their time
    and memory are not charged to untrusted code. `outputs` receives the process's output.

    `layers` names the isolation mechanisms to use, such as namespaces and seccomp. All of them are
    active before any untrusted code runs, or else `NotIsolated` is raised.

    If `exclude_cpu_wait` is true, waiting for a CPU does not count towards a call's time limit.
    Wall-clock time is capped separately, at ten times the time limit plus a minute. A call that
    exceeds this cap raises `Stalled`.
    """

    def __init__(
        self,
        program: Program,
        files: Mapping[str, bytes],
        limits: ProcessLimits | None = None,
        *,
        packages: Path | None = None,
        imports: Sequence[str] = (),
        exclude_cpu_wait: bool = True,
        outputs: Outputs | None = None,
        layers: tuple[str, ...] = LAYERS,
    ) -> None:
        if "namespaces" in layers and bubblewrap.find() is None:
            raise NotIsolated("bubblewrap is not installed")
        limits = limits or ProcessLimits()
        self.layers = layers
        self.outputs = outputs or Outputs(limits.output_bytes)
        self._files = files
        self._limits = limits
        self._has_packages, self._imports = packages is not None, imports
        self._memory: MemoryWatch | None = None
        self._exclude_cpu_wait = exclude_cpu_wait
        self._open, self._ready = True, False
        self._stopwatch: Stopwatch | None = None
        requests, self._to_process = os.pipe()
        self._from_process, replies = os.pipe()
        self._notes, notes = os.pipe()
        pipes = requests, replies, notes
        try:
            self.process = JailedProcess(program, files, limits, layers, packages, pipes)
        except BaseException:
            for descriptor in (self._to_process, self._from_process, self._notes):
                os.close(descriptor)
            raise
        finally:
            for descriptor in pipes:
                os.close(descriptor)

    @property
    def stdout(self) -> OutputBuffer:
        return self.outputs.stdout

    @property
    def stderr(self) -> OutputBuffer:
        return self.outputs.stderr

    def _wall_cap(self, seconds: float) -> float:
        return 10 * seconds + 60

    def ready(self) -> None:
        """Wait until the process has isolated itself.

        Raises `NotStarted` if the process did not start, which includes `ImportFailed`, and
        `NotIsolated` if an isolation layer failed.
        """
        if self._ready:
            return
        try:
            number = self.process.find()
            memory = MemoryWatch(number, self._limits, has_packages=self._has_packages)
            self._memory = memory
            channel = self._connect(Stopwatch(number, exclude_cpu_wait=self._exclude_cpu_wait))
            _expect(channel.wait(BOOT_SECONDS), "isolated")
            self.process.inspect()
            if self._imports:
                before = memory.read()
                self._import_packages()
                memory.exempt_growth_since(before)
            files = {name: base64.b64encode(data).decode() for name, data in self._files.items()}
            channel.send({"files": files, "rlimits": memory.rlimits()})
            _expect(channel.wait(self.seconds + BOOT_SECONDS), "ready")
        except ImportFailed:
            self.close()
            raise
        except (NotStarted, TooSlow, Stalled, Closed, BadFrame) as error:
            raise NotStarted(self.close_and_get_stderr()) from error
        self._ready = True

    def _import_packages(self) -> None:
        end = self.seconds + self._limits.import_seconds
        for module in self._imports:
            try:
                self._channel.send({"import": module})
                if self._channel.wait(end) is not True:
                    raise ImportFailed(module)
            except Closed as error:
                if self.process.exit_code() == -signal.SIGKILL:  # The machine is out of memory.
                    raise
                raise ImportFailed(module) from error
            except (TooSlow, BadFrame, TooFull) as error:
                raise ImportFailed(module) from error

    def _watch(self) -> None:
        if self._ready and self._memory is not None and "limits" in self.layers:
            self._memory.check()
        self.process.watch()

    def _connect(self, stopwatch: Stopwatch) -> Channel:
        stdout, stderr = self.process.popen.stdout, self.process.popen.stderr
        assert stdout is not None  # noqa: S101 - for the type checker
        assert stderr is not None  # noqa: S101
        outputs = {
            os.dup(stdout.fileno()): self.stdout,
            os.dup(stderr.fileno()): self.stderr,
            self._notes: self.outputs.notes,
        }
        stdout.close()
        stderr.close()
        self._stopwatch = stopwatch
        self._channel = Channel(
            requests=self._to_process,
            replies=self._from_process,
            outputs=outputs,
            reply_limit=self._limits.reply_bytes,
            watch=self._watch,
            stopwatch=stopwatch,
            wall_cap=self._wall_cap,
        )
        return self._channel

    def close_and_get_stderr(self) -> str:
        self.close()
        return self.stderr.text()[-_STDERR_TAIL_LENGTH:] or "no reason given"

    def last_stderr(self) -> str:
        """Return what the process wrote to standard error just before it exited."""
        self._channel.read_remaining_output()
        return self.outputs.stderr.part.text()[-_LAST_ERROR_LENGTH:]

    @property
    def memory_was_nearly_full(self) -> bool:
        return self._memory is not None and self._memory.was_nearly_full

    @property
    def seconds(self) -> float:
        """The seconds that the current or most recent request has taken."""
        return self._stopwatch.seconds() if self._stopwatch is not None else 0.0

    def ask(self, document: object, seconds: float) -> tuple[Any, float]:
        """Resume the process, send a request and return `(reply, seconds taken)`.

        The process is paused again afterwards, so that it cannot compute during another process's
        time. Raises `TooSlow`, `Stalled`, `Closed`, `BadFrame`, `TooFull` or `TooMuchMemory`, or an
        exception from `ready`.
        """
        self.ready()
        self.process.signal(signal.SIGCONT)
        try:
            return self._channel.ask(document, seconds)
        finally:
            self.process.signal(signal.SIGSTOP)

    def close(self) -> None:
        """Kill the process and close its pipes. Safe to call more than once."""
        if not self._open:
            return
        self._open = False
        self.process.end()
        if self._stopwatch is None:
            self._connect(Stopwatch(-1, exclude_cpu_wait=False))
        self._channel.close()
        if self._stopwatch is not None:
            self._stopwatch.close()
        if self._memory is not None:
            self._memory.close()


def _expect(message: Any, expected: str) -> None:
    if message != expected:
        raise NotIsolated(message["unavailable"])
