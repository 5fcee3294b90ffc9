"""An experiment that tells whether a hidden opponent caused a crash on None.

The error message cannot tell: a missing capsule and a hidden opponent are the same None.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from pacman_engine.match.referee import MatchRecord
from pacman_engine.teams.diagnosis.hint_codes import HintCode
from pacman_engine.teams.faults import Side

NONE_HINTS = (HintCode.ENEMY_OUT_OF_SIGHT, HintCode.NONE_VALUE)
"""The hints of crashes that a hidden opponent can cause."""
Fault = Mapping[str, Any]


def crash_site(fault: Fault) -> tuple[object, ...]:
    """Return a key that is equal for the same error on the same lines of code."""
    return (fault["message"], *((one["file"], one["line"]) for one in fault["traceback"]))


def first_fault(record: MatchRecord, step: str) -> Fault | None:
    """Return the checked team's fault. It plays both sides in the step "self"."""
    sides = list(Side) if step == "self" else [Side.RED]
    return next(filter(None, (record.logs[side]["fault"] for side in sides)), None)


def needs_sight(step: str, crashed: MatchRecord, with_sight: MatchRecord) -> bool | None:
    """Compare a match that crashed with the same match under full sight.

    Returns True if the team got past the crash, False if the crash recurred, and None if the
    second match ended too early to tell, or had the same error on other lines.
    """
    before, after = first_fault(crashed, step), first_fault(with_sight, step)
    if before and after and before["message"] == after["message"]:
        return False if crash_site(before) == crash_site(after) else None
    return len(with_sight.replay["moves"]) > len(crashed.replay["moves"]) or None
