"""The report of a check, filled in on the way; safe to read from another thread at any time."""

from __future__ import annotations

from collections.abc import Callable
from copy import deepcopy
from threading import Lock
from typing import Any

from pacman_engine.match_log import LogDoc
from pacman_engine.teams.diagnosis.fault_messages import readable_stderr

FORMAT = "pacman-check/2"
STEPS = ("load", "create_team", "moves", "self", "baseline")
MAX_WARNINGS = 20
Report = dict[str, Any]


class Reporter:
    """Holds a report; ``changed`` gets a copy of it after every change that people should see.

    ``verdict`` is None until there is one: "undecided" where the first verdict could not wait,
    then "ready" or "rejected". ``main`` is the file that plays, ``board`` where it played
    the steps; ``lacks`` are the modules that the team needs and the sandbox does not have. After
    `close` nothing changes any more.

    ``layout_fault`` is set for a ready team that failed on every real layout tried and passed only
    on the open field. It is the fault on the first layout.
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
            "layout_fault": None,
            "verdict": None,
            "warnings": [],
            **_unplayed(),
        }

    def restart(self, backend: str, board: str, warnings: list[str]) -> None:
        """Begin the steps in a backend and on a board; of what others came to ``warnings`` stay."""
        self.write(**{**_unplayed(), "backend": backend, "board": board, "warnings": warnings})

    def restore(self, earlier: Report) -> None:
        """Show again what the steps of an ``earlier`` document came to."""
        self.write(**{field: earlier[field] for field in ("warnings", *_unplayed())})

    def write(self, **fields: Any) -> None:
        """Set fields of the report, and show it."""
        with self._lock:
            if self._open:
                self._report.update(fields)
        self._tell()

    def undecided(self) -> None:
        """Say that there is no verdict yet, unless there is one; show the report either way."""
        with self._lock:
            if self._open and self._report["verdict"] is None:
                self._report["verdict"] = "undecided"
        self._tell()

    def step(self, name: str, state: str, seconds: float | None = None, **more: Any) -> None:
        """Change a step (``detail`` and ``score`` in ``more``), and show it."""
        with self._lock:
            if self._open:
                step = self._step(name)
                step.update(state=state, **more)
                if seconds is not None:
                    step["seconds"] = round(seconds, 3)
        self._tell()

    def keep_output(self, log: LogDoc) -> None:
        """Keep what the team has printed; it is shown with the next change."""
        with self._lock:
            if self._open:
                self._report.update(stdout=log["stdout"], stderr=readable_stderr(log["stderr"]))

    def warn(self, sentence: str) -> None:
        """Add a warning, once; it is shown with the next change."""
        with self._lock:
            warnings = self._report["warnings"]
            if self._open and sentence not in warnings and len(warnings) < MAX_WARNINGS:
                warnings.append(sentence)

    def skip_the_rest(self, detail: str = "") -> None:
        """Mark all steps that are not decided."""
        with self._lock:
            for step in self._report["steps"] if self._open else ():
                if step["state"] in ("waiting", "running"):
                    step.update(state="skipped", detail=detail)

    def __getitem__(self, field: str) -> Any:
        return self._report[field]

    def document(self) -> Report:
        """A copy of the report as it is now."""
        with self._lock:
            return deepcopy(self._report)

    def close(self) -> Report:
        """The report for good: whatever still works on it changes nothing any more."""
        with self._lock:
            self._open = False
            return deepcopy(self._report)

    def _tell(self) -> None:
        with self._lock:  # or an older copy could overtake a newer one
            if self._open:
                self._changed(deepcopy(self._report))

    def _step(self, name: str) -> dict[str, Any]:
        return next(step for step in self._report["steps"] if step["name"] == name)


def _unplayed() -> dict[str, Any]:
    """What the steps of a check find out, before the first one."""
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
