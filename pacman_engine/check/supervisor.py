"""Enforcing an upload check's safety limits, and reporting "undecided" while it is slow."""

from __future__ import annotations

import threading
from collections.abc import Callable
from contextlib import suppress
from queue import Empty, SimpleQueue
from typing import Protocol

from pacman_engine.check.report import Report, Reporter
from pacman_engine.teams.backends import safety_timer
from pacman_engine.teams.interface import HostFault
from pymw_bridge.interpreter.timers import WAIT_STEP, Timer, wall_timer

FIRST_VERDICT_SECONDS = 4.4
CHECK_SECONDS = 900.0
"""Safety limit for the steps after the "ready" verdict, as counted by `safety_timer`."""
UNDECIDED_SECONDS = 1800.0
"""Safety limit for loading a team and playing its first moves, as counted by `safety_timer`.

A slow team exceeds its own time limits first.
"""
HEARTBEAT_SECONDS = 30.0
"""Maximum seconds between two calls of the `on_step` callback, even if the check report has not
changed.
"""
TIMED_OUT_DETAIL = "the check ran out of time"


class Check(Protocol):
    """The steps of a check. They end early once `stopped` is set."""

    backend: str
    stopped: threading.Event
    is_decided: bool
    """True once the verdict is final, although the check may still add details to the report."""

    def run(self) -> None: ...

    def warn_about_times(self) -> None: ...

    def ready(self) -> None: ...


class Supervisor:
    """Runs a check in a background thread and enforces its safety limits.

    The thread is needed because a call into the sandbox cannot be interrupted. The call blocks
    until it finishes or uses up its instruction budget (fuel).
    """

    def __init__(
        self, check: Check, reporter: Reporter, changes: SimpleQueue[Report | None]
    ) -> None:
        self._check = check
        self._reporter = reporter
        self._changes = changes
        self._error: BaseException | None = None

    def wait_for_verdict(self, on_step: Callable[[Report], None]) -> Report:
        threading.Thread(target=self._run, name="check", daemon=True).start()
        try:
            self._follow(on_step)
            return self._reporter.close()
        finally:
            self._reporter.close()
            self._check.stopped.set()

    def _run(self) -> None:
        try:
            self._check.run()
        except BaseException as error:  # re-raised in the caller's thread
            self._error = error
        finally:
            self._changes.put(None)

    def _follow(self, on_step: Callable[[Report], None]) -> None:
        waited, since_start = wall_timer(), safety_timer(self._check.backend)
        since_ready: Timer | None = None
        while True:
            verdict = self._reporter["verdict"]
            if verdict == "ready" and since_ready is None:
                since_ready = safety_timer(self._check.backend)
            left = (
                CHECK_SECONDS - since_ready() if since_ready else UNDECIDED_SECONDS - since_start()
            )
            if left <= 0:
                return self._cut_short()
            pause = FIRST_VERDICT_SECONDS - waited() if verdict is None else HEARTBEAT_SECONDS
            try:
                report = self._next_change(min(left, pause))
            except Empty:
                self._reporter.undecided()
                continue
            if report is None:
                break
            on_step(report)
        if self._error is not None:
            raise self._error
        return None

    def _next_change(self, timeout: float) -> Report | None:
        waited = wall_timer()
        while (left := timeout - waited()) > WAIT_STEP:
            with suppress(Empty):
                return self._changes.get(timeout=WAIT_STEP)
        return self._changes.get(timeout=max(0.0, left))

    def _cut_short(self) -> None:
        if self._check.is_decided:
            return
        if self._reporter["verdict"] != "ready":
            raise HostFault(
                "The check could not finish the team's first moves within "
                f"{UNDECIDED_SECONDS:.0f} s because this computer is too busy or too slow. Run "
                "the check again."
            )
        self._check.warn_about_times()
        self._reporter.skip_remaining_steps(TIMED_OUT_DETAIL)
        self._reporter.warn("The check ran out of time, so some steps were skipped.")
        self._check.ready()
