"""A jailed process as the one that starts it sees it: it runs only while it is asked something."""

from __future__ import annotations

import base64
import os
import signal
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from pymw_bridge.interpreter.native import bubblewrap
from pymw_bridge.interpreter.native.channel import Channel, Closed, Stalled, TooSlow
from pymw_bridge.interpreter.native.frames import BadFrame
from pymw_bridge.interpreter.native.layers import LAYERS
from pymw_bridge.interpreter.native.limits import ProcessLimits
from pymw_bridge.interpreter.native.process import (
    BOOT_SECONDS,
    JailedProcess,
    NotIsolated,
    NotStarted,
    Program,
)
from pymw_bridge.interpreter.native.stopwatch import Stopwatch
from pymw_bridge.interpreter.output_buffer import Captured, Outputs

_LAST_WORDS = 500


class Cell:
    """One jailed process. Opening does not wait for it, so that several start side by side.

    It sees ``files`` (names with slashes) in its folder. ``packages`` is a folder of packages to
    import beside the standard library, or None. ``layers`` are its walls: each of them is in force
    before it runs anything foreign, or NotIsolated is raised. ``outputs`` gets what it says.

    A call that is not too slow by the stopwatch, and yet lasts ten times as long and a minute by
    the wall, is Stalled.
    """

    def __init__(
        self,
        program: Program,
        files: Mapping[str, bytes],
        limits: ProcessLimits | None = None,
        *,
        packages: Path | None = None,
        patient: bool = True,
        outputs: Outputs | None = None,
        layers: tuple[str, ...] = LAYERS,
    ) -> None:
        if "namespaces" in layers and bubblewrap.find() is None:
            raise NotIsolated("bubblewrap is not installed")
        limits = limits or ProcessLimits()
        self.layers = layers
        self.outputs = outputs or Outputs(limits.output_bytes)
        self._files = files
        self._reply_limit = limits.reply_bytes
        self._patient = patient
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
    def stdout(self) -> Captured:
        """What it printed."""
        return self.outputs.stdout

    @property
    def stderr(self) -> Captured:
        """What it wrote to its standard error."""
        return self.outputs.stderr

    def _wall_cap(self, seconds: float) -> float:
        """How many wall seconds a call of so many seconds may last."""
        return 10 * seconds + 60

    def ready(self) -> None:
        """Wait until it has shut itself in; NotStarted or NotIsolated if it has not."""
        if self._ready:
            return
        try:
            channel = self._connect(Stopwatch(self.process.find(), patient=self._patient))
            files = {name: base64.b64encode(data).decode() for name, data in self._files.items()}
            channel.send(files)
            greeting = channel.wait(BOOT_SECONDS)
        except (NotStarted, TooSlow, Stalled, Closed, BadFrame) as error:
            raise NotStarted(self.last_words()) from error
        if greeting != "ready":
            raise NotIsolated(greeting["unavailable"])
        self.process.inspect()
        self._ready = True

    def _connect(self, stopwatch: Stopwatch) -> Channel:
        printed, complained = self.process.popen.stdout, self.process.popen.stderr
        assert printed is not None  # noqa: S101 - for the type checker
        assert complained is not None  # noqa: S101
        outputs = {
            os.dup(printed.fileno()): self.stdout,
            os.dup(complained.fileno()): self.stderr,
            self._notes: self.outputs.notes,
        }
        printed.close()
        complained.close()
        self._stopwatch = stopwatch
        self._channel = Channel(
            requests=self._to_process,
            replies=self._from_process,
            outputs=outputs,
            reply_limit=self._reply_limit,
            watch=self.process.watch,
            stopwatch=stopwatch,
            wall_cap=self._wall_cap,
        )
        return self._channel

    def last_words(self) -> str:
        """End it and give the last it wrote on its standard error."""
        self.close()
        return self.stderr.text()[-_LAST_WORDS:] or "no reason given"

    @property
    def seconds(self) -> float:
        """What the running or last request has taken."""
        return self._stopwatch.seconds() if self._stopwatch is not None else 0.0

    def ask(self, document: object, seconds: float) -> tuple[Any, float]:
        """Let it run until it has replied; returns the reply and the seconds that took.

        Raises TooSlow, Stalled, Closed, BadFrame or TooFull, and what `ready` raises. It is held
        again afterwards: it computes on its own time only, never on another's.
        """
        self.ready()
        self.process.signal(signal.SIGCONT)
        try:
            return self._channel.ask(document, seconds)
        finally:
            self.process.signal(signal.SIGSTOP)

    def close(self) -> None:
        """End it; may be called twice."""
        if not self._open:
            return
        self._open = False
        self.process.end()
        if self._stopwatch is None:
            self._connect(Stopwatch(-1, patient=False))
        self._channel.close()
        if self._stopwatch is not None:
            self._stopwatch.close()
