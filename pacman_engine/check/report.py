"""The report of an upload check, filled in step by step and readable from any thread."""

from __future__ import annotations

from collections.abc import Callable
from copy import deepcopy
from threading import Lock
from typing import Any

from pacman_engine.match.log import LogDoc
from pacman_engine.teams.diagnosis.fault_messages import readable_stderr
from pacman_engine.teams.helper_teams import TimeUsage

FORMAT = "pacman-check/2"
STEPS = ("load", "create_team", "moves", "self", "baseline")
MAX_WARNINGS = 20
Report = dict[str, Any]


class Reporter:
    """Builds an upload check's report, and passes a copy to `changed` after each visible change.

    The report does not change after `close`. Its main fields are:

    - `verdict`: None at first, "undecided" if the first moves take too long, then "ready" or
      "rejected".
    - `main`: the team's main file.
    - `board`: the name of the layout on which the check was played.
    - `lacks`: the modules that the team needs and the sandbox does not have.
    - `failures`: the `board` and the `hint` code (or None) of each attempt that ended in a fault,
      whether or not the team passed on a later layout. `needs_sight` says whether a crash on None
      disappeared when all opponents were visible. It is None if that is unknown or was not tried.
    - `layout_fault`: the team's fault on the first layout tried. It is set only if the team failed
      until the check fell back on its last resort, a layout without inner walls, and passed there.
    """

    def __init__(self, backend: str, changed: Callable[[Report], None], main: str = "") -> None:
        self._changed = changed
        self._lock = Lock()
        self._open = True
        self._report: Report = {
            "format": FORMAT,
            "backend": backend,
            "main": main,
            "plays_in": [],
            "native_only": False,
            "lacks": [],
            "failures": [],
            "layout_fault": None,
            "verdict": None,
            "warnings": [],
            **_initial_results(),
        }

    def restart(self, backend: str, board: str, warnings: list[str]) -> None:
        """Reset the report for a new attempt with this backend and layout (`board`)."""
        self.write(
            **{**_initial_results(), "backend": backend, "board": board, "warnings": warnings}
        )

    def restore(self, earlier: Report) -> None:
        self.write(**{field: earlier[field] for field in ("warnings", *_initial_results())})

    def write(self, **fields: Any) -> None:
        with self._lock:
            if self._open:
                self._report.update(fields)
        self._notify()

    def undecided(self) -> None:
        """Set the verdict to "undecided" if there is no verdict yet."""
        with self._lock:
            if self._open and self._report["verdict"] is None:
                self._report["verdict"] = "undecided"
        self._notify()

    def step(self, name: str, state: str, seconds: float | None = None, **more: Any) -> None:
        """Update one step of the check in the report, and call the `changed` callback.

        `more` may contain `detail` and `score`.
        """
        with self._lock:
            if self._open:
                step = self._step(name)
                step.update(state=state, **more)
                if seconds is not None:
                    step["seconds"] = round(seconds, 3)
        self._notify()

    def store_output(self, log: LogDoc) -> None:
        """Store the team's stdout and stderr, without calling the `changed` callback."""
        with self._lock:
            if self._open:
                self._report.update(stdout=log["stdout"], stderr=readable_stderr(log["stderr"]))

    def warn(self, message: str) -> None:
        """Add a warning unless it is a duplicate, without calling the `changed` callback."""
        with self._lock:
            warnings = self._report["warnings"]
            if self._open and message not in warnings and len(warnings) < MAX_WARNINGS:
                warnings.append(message)

    def skip_remaining_steps(self, detail: str = "") -> None:
        with self._lock:
            for step in self._report["steps"] if self._open else ():
                if step["state"] in ("waiting", "running"):
                    step.update(state="skipped", detail=detail)

    def __getitem__(self, field: str) -> Any:
        return self._report[field]

    def document(self) -> Report:
        """Return a deep copy of the report."""
        with self._lock:
            return deepcopy(self._report)

    def close(self) -> Report:
        """Freeze the report and return a copy of it. Later updates are ignored."""
        with self._lock:
            self._open = False
            return deepcopy(self._report)

    def _notify(self) -> None:
        with self._lock:  # without the lock, an older copy could arrive after a newer one
            if self._open:
                self._changed(deepcopy(self._report))

    def _step(self, name: str) -> dict[str, Any]:
        steps: list[dict[str, Any]] = self._report["steps"]
        return next(step for step in steps if step["name"] == name)


class FirstSteps:
    """Reports the first three steps of an upload check: import, `createTeam` and first moves."""

    _CALLS = {"load": ("load",), "create_team": ("create",), "moves": ("start", "act")}

    def __init__(self, report: Reporter) -> None:
        self._report = report
        self.current = STEPS[0]
        self.account = TimeUsage()

    def begin(self) -> None:
        self._report.step(self.current, "running")

    def reached(self, call: str, account: TimeUsage) -> None:
        """Mark the check's current step as passed, and start the next step.

        `call` is "load" if the team's module has just been imported, or "create" if its agents have
        just been created.
        """
        self.account = account
        self.passed()
        self.current = {"load": "create_team", "create": "moves"}[call]
        self.begin()

    def passed(self, detail: str = "") -> None:
        self._report.step(self.current, "passed", self.seconds(), detail=detail)

    def seconds(self) -> float:
        return sum(self.account.calls.get(call, 0.0) for call in self._CALLS[self.current])


def _initial_results() -> dict[str, Any]:
    return {
        "board": "",
        "steps": [_step(name) for name in STEPS],
        "fault": None,
        "stdout": "",
        "stderr": "",
        "replay": None,
        "time": None,
    }


def _step(name: str) -> dict[str, Any]:
    return {"name": name, "state": "waiting", "seconds": 0.0, "detail": "", "score": None}
