"""Re-runs a crashed match to test whether an unseen opponent's position, None, caused the crash.

The error message is not enough, because a missing capsule and a hidden opponent both give None.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from copy import deepcopy
from typing import Any

from pacman_engine.check.report import Reporter
from pacman_engine.match.referee import MatchRecord
from pacman_engine.teams.diagnosis.game_hints import NONE_WITH_FULL_SIGHT
from pacman_engine.teams.diagnosis.hint_codes import HintCode, format_hint, parse_hint
from pacman_engine.teams.faults import Side

NONE_HINTS = (HintCode.ENEMY_OUT_OF_SIGHT, HintCode.NONE_VALUE)
"""The hints of crashes that a hidden opponent can cause."""
MAX_PROBES = 2
Fault = Mapping[str, Any]
Probe = Callable[[], bool | None]
"""Repeats a match that crashed with full sight, and returns the answer of `needs_sight`."""


class Failures:
    """The `failures` of a report: one entry for each layout on which the team failed.

    Probes (re-runs with full sight) start only in `explain`, so they do not delay the verdict.
    """

    def __init__(self, report: Reporter) -> None:
        self._report = report
        self._probes: dict[int, tuple[tuple[object, ...], Probe]] = {}

    def clear(self) -> None:
        self._probes.clear()
        self._report.write(failures=[])

    def add(self, layout: str, fault: Fault, probe: Probe | None) -> None:
        code = parse_hint(fault.get("hint") or "").code
        if probe and code in NONE_HINTS:
            self._probes[len(self._report["failures"])] = crash_site(fault), probe
        failure = {"board": layout, "hint": code and code.value, "needs_sight": None}
        self._report.write(failures=[*self._report["failures"], failure])

    def explain(self, is_stopped: Callable[[], bool]) -> None:
        """Record which crashes a hidden opponent caused. Identical crashes share one re-run."""
        answers: dict[tuple[object, ...], bool | None] = {}
        failures = deepcopy(self._report["failures"])
        for index, (site, probe) in self._probes.items():
            if is_stopped():
                break
            if site not in answers and len(answers) < MAX_PROBES:
                answers[site] = probe()
            failures[index]["needs_sight"] = answers.get(site)
        if answers:
            self._report.write(failures=failures)
        if answers and failures[0]["needs_sight"] is False:
            self._correct_hint()

    def _correct_hint(self) -> None:
        """Replace the first fault's hint, which blames a hidden opponent that was not the cause."""
        for field in ("fault", "layout_fault"):
            if fault := self._report[field]:
                self._report.write(**{field: {**fault, "hint": format_hint(NONE_WITH_FULL_SIGHT)}})


def crash_site(fault: Fault) -> tuple[object, ...]:
    """Return a key that is equal for the same error on the same lines of code."""
    return (fault["message"], *((one["file"], one["line"]) for one in fault["traceback"]))


def first_fault(record: MatchRecord, step: str) -> Fault | None:
    """Return the checked team's fault, if any. It plays red, or both sides if `step` is "self"."""
    sides = list(Side) if step == "self" else [Side.RED]
    return next(filter(None, (record.logs[side]["fault"] for side in sides)), None)


def needs_sight(step: str, crashed: MatchRecord, with_sight: MatchRecord) -> bool | None:
    """Return whether a crash goes away when the match is re-run with all opponents visible.

    Returns None if the re-run ended too early to tell, or raised the same error on other lines.
    """
    before, after = first_fault(crashed, step), first_fault(with_sight, step)
    if before and after and before["message"] == after["message"]:
        return False if crash_site(before) == crash_site(after) else None
    return len(with_sight.replay["moves"]) > len(crashed.replay["moves"]) or None
