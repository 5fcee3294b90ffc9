"""Hints whose advice depends on the rules of the match."""

from __future__ import annotations

import re

from pacman_engine.teams.diagnosis.error_hints import error_hint
from pacman_engine.teams.diagnosis.hint_codes import Hint, HintCode
from pacman_engine.teams.interface import TeamFault
from pacman_engine.teams.upload.strip_literals import source_text

_FIND_THE_NONE = (
    "Look for a function that ends without a return statement, or a variable that still has its "
    "initial value None."
)
_UNEXPECTED_NONE = Hint(
    HintCode.UNEXPECTED_NONE,
    "Your code used a value that is None. Opponents are always visible in this game, so their "
    f"positions are not the cause. {_FIND_THE_NONE}",
)
NONE_WITH_FULL_SIGHT = Hint(
    HintCode.UNEXPECTED_NONE,
    "Your code used a value that is None. The same error occurs when all opponents are visible, so "
    f"a hidden opponent does not explain it. {_FIND_THE_NONE}",
)
_NO_READINGS = (
    "This game has no distance readings, so getAgentDistances() returns an empty list. Use "
    "getAgentPosition(i) instead"
)
_READINGS = r"get_?[aA]gent_?[dD]istances|\.agent_?[dD]istances"
_EMPTY_LIST_ERROR = r"list index out of range|not enough values.*got 0|^ValueError: m(in|ax)\(\)"


def sight_hint(fault: TeamFault) -> Hint | None:
    """Return a hint for an error caused by a None, based on whether the game hides opponents."""
    hint = error_hint(fault)
    if hint is None or hint.code not in (HintCode.ENEMY_OUT_OF_SIGHT, HintCode.NONE_VALUE):
        return None
    if fault.rules.sight == "all":
        return _UNEXPECTED_NONE
    return hint._replace(
        text=f"{hint.text} This game hides opponents that are more than {fault.rules.sight} cells "
        "from both of your agents, so code that was written for full sight needs changes."
    )


def readings_hint(fault: TeamFault) -> Hint | None:
    """Return a hint if the failing line uses distance readings, which these rules do not give."""
    frame = next((frame for frame in reversed(fault.traceback) if frame["own"]), None)
    if fault.rules.distances != "none" or not frame:
        return None
    if not re.search(_EMPTY_LIST_ERROR, fault.message):
        return None
    lines = source_text(fault.files.get(frame["file"], b"")).split("\n")
    assignments = (line[:200].partition("=") for line in lines)
    targets = (target for target, _, value in assignments if re.search(_READINGS, value))
    names = {name for target in targets for name in re.findall(r"\w+", target)[-1:]}
    uses_variable = not names.isdisjoint(re.findall(r"\w+", frame["code"]))
    if not (uses_variable or re.search(_READINGS, frame["code"])):
        return None
    hidden = "" if fault.rules.sight == "all" else ", which is None for an opponent out of sight"
    return Hint(HintCode.NO_DISTANCE_READINGS, f"{_NO_READINGS}{hidden}.")
