"""Hints for agents whose `chooseAction` returned something other than a legal action."""

from __future__ import annotations

import re

from pacman_engine.state import DIRECTIONS
from pacman_engine.teams.diagnosis.hint_codes import Hint, HintCode
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.interface import TeamFault

_LEGAL = (
    "Return one of the actions in gameState.getLegalActions(self.index). The list changes with "
    "every move."
)
_SYNONYMS = {
    "n": "North",
    "s": "South",
    "e": "East",
    "w": "West",
    "up": "North",
    "down": "South",
    "right": "East",
    "left": "West",
    "wait": "Stop",
    "stay": "Stop",
    "pass": "Stop",
}
# Patterns for the start of the returned value's description, if the value is not a string.
_NON_STRING_HINTS = (
    (
        r"None \(",
        Hint(
            HintCode.MISSING_RETURN,
            "chooseAction returned None. Make sure that every branch ends by returning an action.",
        ),
    ),
    (
        r"<(bound method|function|built-in)",
        Hint(
            HintCode.FUNCTION_NOT_CALLED,
            "chooseAction returned a function instead of its result. Add () after the function's "
            "name.",
        ),
    ),
    (
        r"[\[({].*'(North|South|East|West|Stop)'",
        Hint(
            HintCode.ACTION_IN_LIST,
            "chooseAction returned a list, tuple or other collection. Return a single action, such "
            "as actions[0].",
        ),
    ),
    (
        r"\(-?[\d.]+, -?[\d.]+\)",
        Hint(
            HintCode.ACTION_IS_POSITION,
            "chooseAction returned a position or a vector. Return the action that leads there, "
            "such as 'North'.",
        ),
    ),
    (
        r"-?\d+ \(int",
        Hint(
            HintCode.ACTION_IS_NUMBER,
            "chooseAction returned a number. If the number is an index into your list of actions, "
            "return actions[number].",
        ),
    ),
)


def action_hint(fault: TeamFault) -> Hint | None:
    """Explain what to return instead, if the fault is an illegal action."""
    if fault.kind is not FaultKind.ILLEGAL:
        return None
    given = fault.message.removeprefix("Illegal action ")
    for beginning, hint in _NON_STRING_HINTS:
        if re.match(beginning, given):
            return hint
    if given in DIRECTIONS:
        wall = f"Your agent tried to move {given}, but a wall is in the way."
        return Hint(HintCode.ACTION_BLOCKED, f"{wall} {_LEGAL}")
    meant = _closest_action(given)
    if not meant:
        return Hint(HintCode.ILLEGAL_ACTION, _LEGAL)
    spaces = ", with no spaces" if given != given.strip() else ""
    return Hint(
        HintCode.ACTION_MISSPELT,
        f"Spell the action exactly as '{meant}'{spaces}, or use Directions.{meant.upper()} without "
        "quotes.",
    )


def _closest_action(given: str) -> str:
    from difflib import get_close_matches  # Imported only after a fault, to save start-up time.

    word = given.strip(" \t\r\n'\"").rpartition(".")[2].lower()
    names = {name.lower(): name for name in DIRECTIONS}
    close = get_close_matches(word, names, 1, 0.75)
    return _SYNONYMS.get(word) or (names[close[0]] if close else "")
