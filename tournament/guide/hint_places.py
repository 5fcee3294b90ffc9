"""Links from hints to the sections of the guide that explain them."""

from __future__ import annotations

import re
from functools import cache
from typing import NamedTuple, TypedDict

from pacman_engine.teams.hint_codes import HintCode, parse_hint
from tournament.guide.links import address

FAULTS = "students.md#common-faults-and-their-cures"
PLACES = {
    HintCode.PYTHON_2_SYNTAX: FAULTS,
    HintCode.CHANGED_IN_PYTHON_3: FAULTS,
    HintCode.REMOVED_FROM_PYTHON: FAULTS,
    HintCode.PASTED_TEXT: "students.md#pasted-code",
    HintCode.MIXED_INDENTATION: "students.md#pasted-code",
    HintCode.INVALID_CHARACTER: "students.md#pasted-code",
    HintCode.NEEDS_NEWER_PYTHON: "students.md#python-versions",
    HintCode.BREAKPOINT: "students.md#find-a-fault",
    HintCode.FILES_NOT_SAVED: "students.md#train-at-home",
    HintCode.OTHER_FRAMEWORK: "agents.md#other-frameworks",
    HintCode.MISSING_NUMPY: "agents.md#numpy",
    HintCode.MISSING_MODULE: "agents.md#imports-of-what-is-not-there",
    HintCode.MISSING_NAME: "agents.md#imports-of-what-is-not-there",
    HintCode.RELATIVE_IMPORT: "agents.md#modules",
    HintCode.STANDARD_LIBRARY_NAME: "agents.md#modules",
    HintCode.FLOAT_INDEX: "agents.md#rules",
    HintCode.OUT_OF_MEMORY: "agents.md#limits",
    HintCode.VALUE_TOO_LARGE: "agents.md#limits",
    HintCode.NO_CONCURRENCY: "agents.md#timers-alarms-threads",
    HintCode.UNHANDLED_ALARM: "agents.md#timers-alarms-threads",
    HintCode.NO_SCREEN: "agents.md#files-chance-processes",
    HintCode.NO_INPUT: "agents.md#files-chance-processes",
    HintCode.PROCESS_EXITED: "agents.md#files-chance-processes",
    HintCode.FILE_NOT_ALLOWED: "agents.md#files-chance-processes",
    HintCode.MISSING_METHOD: "agents.md#spellings",
    HintCode.FILE_NOT_FOUND: "recipes.md#data-from-home",
    HintCode.WINDOWS_PATH: "recipes.md#data-from-home",
    HintCode.GIT_LFS_POINTER: "recipes.md#data-from-home",
    HintCode.DAMAGED_PICKLE: "recipes.md#data-from-home",
    HintCode.PICKLE_NEEDS_CODE: "recipes.md#data-from-home",
    HintCode.PYTHON_2_PICKLE: "recipes.md#data-from-home",
    HintCode.NUMPY_ALLOW_PICKLE: "recipes.md#data-from-home",
    HintCode.BINARY_FILE: "recipes.md#data-from-home",
    HintCode.TEXT_ENCODING: "recipes.md#data-from-home",
    HintCode.INVALID_JSON: "recipes.md#data-from-home",
    HintCode.JSON_KEYS: "recipes.md#data-from-home",
    HintCode.SOURCE_TOO_LARGE: "recipes.md#data-from-home",
    HintCode.ENEMY_OUT_OF_SIGHT: "recipes.md#an-enemy-out-of-sight",
    HintCode.NONE_VALUE: "recipes.md#an-enemy-out-of-sight",
    HintCode.SLOW_LOAD: "recipes.md#keep-within-the-time",
    HintCode.SLOW_START: "recipes.md#keep-within-the-time",
    HintCode.MOVE_TIMEOUT: "recipes.md#keep-within-the-time",
    HintCode.SLOW_MOVES: "recipes.md#keep-within-the-time",
    HintCode.TOTAL_TIMEOUT: "recipes.md#keep-within-the-time",
    HintCode.EMPTY_LIST: "recipes.md#nothing-left-to-choose-from",
    HintCode.FUNCTION_NOT_CALLED: "recipes.md#traps-of-python",
    HintCode.METHOD_RETURNS_NONE: "recipes.md#traps-of-python",
    HintCode.MISSING_RETURN: "recipes.md#traps-of-python",
    HintCode.SET_INDEX: "recipes.md#traps-of-python",
    HintCode.CHANGED_DURING_LOOP: "recipes.md#traps-of-python",
    HintCode.UNORDERED_VALUES: "recipes.md#traps-of-python",
    HintCode.MISMATCHED_TYPES: "recipes.md#traps-of-python",
    HintCode.RECURSION_TOO_DEEP: "recipes.md#traps-of-python",
    HintCode.SYNTAX_ERROR: "recipes.md#traps-of-python",
    HintCode.BAD_INDENTATION: "recipes.md#traps-of-python",
    HintCode.LEADING_ZERO: "recipes.md#traps-of-python",
    HintCode.EXCEPT_PARENTHESES: "recipes.md#traps-of-python",
    HintCode.LATE_FUTURE_IMPORT: "recipes.md#traps-of-python",
    HintCode.CREATE_TEAM_RESULT: "api.md#what-you-write",
    HintCode.CREATE_TEAM_PARAMETERS: "api.md#what-you-write",
    HintCode.DISTANCES_NOT_READY: "api.md#what-you-write",
    HintCode.ERROR_IN_FINAL: "api.md#what-you-write",
    HintCode.NO_PREVIOUS_OBSERVATION: "api.md#your-agent",
    HintCode.POSITION_NOT_IN_MAZE: "api.md#your-agent",
    HintCode.GRID_INDEX: "api.md#grids",
    HintCode.WRONG_PRIORITY_QUEUE: "api.md#helpers-in-util",
    HintCode.ILLEGAL_ACTION: "api.md#actions-and-steps",
    HintCode.ACTION_BLOCKED: "api.md#actions-and-steps",
    HintCode.ACTION_MISSPELT: "api.md#actions-and-steps",
    HintCode.ACTION_IN_LIST: "api.md#actions-and-steps",
    HintCode.ACTION_IS_POSITION: "api.md#actions-and-steps",
    HintCode.ACTION_IS_NUMBER: "api.md#actions-and-steps",
    HintCode.INVALID_REPLY: "api.md#actions-and-steps",
    HintCode.SINGLE_PLAYER_API: "api.md#the-state-of-the-game",
}

# Stored reports and older runtime images have hints without a code. These patterns match the
# wording of that time, so do not add any for new hints. The first match wins, and the patterns must
# also work in JavaScript.
_OLD_FILES_WARNING = "kept only at home"
OLD_WORDING = {
    "students.md#pasted-code": r"not Python code|mixes tabs and spaces",
    "students.md#python-versions": r"use a newer Python",
    "agents.md#other-frameworks": r"different Pacman framework",
    "agents.md#numpy": r"have numpy|needs numpy",
    "agents.md#imports-of-what-is-not-there": (
        r"not available|no such name|Agents can import|own files next to|weights of networks"
        r"|only with a whole computer|sandbox has no|Did you mean"
    ),
    FAULTS: r"Python 2\b(?!: read)|2to3|Python has (no|it no)|shuffle takes|In Python 3, ",
    "recipes.md#data-from-home": (
        r"file of data|pickle|git LFS|numpy holds|as binary|another encoding|no JSON|JSON has"
        r"|Windows machine|own folder"
    ),
    "recipes.md#an-enemy-out-of-sight": r"out of sight",
    "recipes.md#keep-within-the-time": (
        r"time\.time\(\)|less on every move|prepare less|top of a file may run"
    ),
    "recipes.md#nothing-left-to-choose-from": r"list can be empty",
    "recipes.md#traps-of-python": (
        r"write \(\)|return None: write|returned None|no first element|changes what it goes"
        r"|have no order|different kinds|Indent every|cannot read this line|is no Python"
        r"|top of the file: only|bound its depth|cannot start with 0|types in parentheses"
    ),
    "agents.md#modules": r"side by side, not in a package",
    "agents.md#rules": r"Positions can be floats",
    "agents.md#limits": r"[Mm]emory|Keep less",
    "agents.md#timers-alarms-threads": r"alarm|Nothing runs beside",
    "agents.md#files-chance-processes": (
        r"There is no (screen|network)|answer input|end their process"
    ),
    "agents.md#spellings": r"chooseAction goes with",
    "students.md#find-a-fault": r"breakpoint",
    "api.md#what-you-write": (
        r"must return a list|Compare the parameters|begin your registerInitialState|final\(\) is"
    ),
    "api.md#your-agent": r"getPreviousObservation|getMazeDistance",
    "api.md#grids": r"a Grid are asked",
    "api.md#helpers-in-util": r"PriorityQueue",
    "api.md#actions-and-steps": r"this action|[Tt]he action|legal actions|a wall to",
    "api.md#the-state-of-the-game": r"one-player projects",
}


class GuideLink(NamedTuple):
    """A hint as pages show it. ``code`` is None for hints from before there were codes."""

    text: str
    url: str
    code: HintCode | None


class Places(TypedDict):
    """The URLs for all hints, in the form that static/js/play/findings.js reads."""

    byCode: dict[str, str]
    byOldWording: list[tuple[str, str]]
    fallback: str


@cache
def places() -> Places:
    """Return the guide's URL for each hint code and for each old wording."""
    return {
        "byCode": {code: address(place) for code, place in PLACES.items()},
        "byOldWording": [(pattern, address(place)) for place, pattern in OLD_WORDING.items()],
        "fallback": address(FAULTS),
    }


def place_of(hint: str) -> GuideLink:
    """Return the text of a stored hint or warning, and the URL of its section in the guide."""
    code, text = parse_hint(hint)
    if code is None and _OLD_FILES_WARNING in text:
        code = HintCode.FILES_NOT_SAVED
    urls = places()
    if code is not None:
        return GuideLink(text, urls["byCode"][code], code)
    matches = (url for pattern, url in urls["byOldWording"] if re.search(pattern, text))
    return GuideLink(text, next(matches, urls["fallback"]), None)
