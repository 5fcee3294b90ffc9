"""Links from the hints about agent errors to the sections of the guide that explain them."""

from __future__ import annotations

import re
from functools import cache
from typing import NamedTuple, TypedDict

from pacman_engine.teams.diagnosis.hint_codes import HintCode, parse_hint
from tournament.web.guide.links import site_url

COMMON_ERRORS = "troubleshooting.md#common-errors"
LINKS_BY_CODE = {
    HintCode.PYTHON_2_SYNTAX: COMMON_ERRORS,
    HintCode.CHANGED_IN_PYTHON_3: COMMON_ERRORS,
    HintCode.REMOVED_FROM_PYTHON: COMMON_ERRORS,
    HintCode.PASTED_TEXT: "troubleshooting.md#errors-in-pasted-code",
    HintCode.MIXED_INDENTATION: "troubleshooting.md#errors-in-pasted-code",
    HintCode.INVALID_CHARACTER: "troubleshooting.md#errors-in-pasted-code",
    HintCode.NEEDS_NEWER_PYTHON: "troubleshooting.md#errors-in-older-python-versions",
    HintCode.BREAKPOINT: "troubleshooting.md#debug-your-agent",
    HintCode.FILES_NOT_SAVED: "recipes.md#train-an-agent-on-your-own-computer",
    HintCode.OTHER_FRAMEWORK: "rules.md#other-frameworks",
    HintCode.MISSING_NUMPY: "rules.md#numpy",
    HintCode.MISSING_MODULE: "rules.md#missing-modules",
    HintCode.UNSUPPORTED_PACKAGE: "rules.md#native-tournaments",
    HintCode.MISSING_NAME: "rules.md#missing-modules",
    HintCode.RELATIVE_IMPORT: "rules.md#importing-your-own-modules",
    HintCode.STANDARD_LIBRARY_NAME: "rules.md#importing-your-own-modules",
    HintCode.FLOAT_INDEX: "rules.md#moving-eating-and-capsules",
    HintCode.OUT_OF_MEMORY: "rules.md#limits",
    HintCode.FILE_LIMIT: "rules.md#limits",
    HintCode.VALUE_TOO_LARGE: "rules.md#limits",
    HintCode.NO_CONCURRENCY: "rules.md#threads-timers-and-alarms",
    HintCode.UNHANDLED_ALARM: "rules.md#threads-timers-and-alarms",
    HintCode.NO_GPU: "rules.md#native-tournaments",
    HintCode.NO_SCREEN: "rules.md#processes-and-network-access",
    HintCode.NO_INPUT: "rules.md#processes-and-network-access",
    HintCode.PROCESS_EXITED: "rules.md#processes-and-network-access",
    HintCode.FILE_NOT_ALLOWED: "rules.md#reading-and-writing-files",
    HintCode.MISSING_METHOD: "rules.md#naming-styles",
    HintCode.FILE_NOT_FOUND: "recipes.md#load-data-files",
    HintCode.WINDOWS_PATH: "recipes.md#load-data-files",
    HintCode.GIT_LFS_POINTER: "recipes.md#load-data-files",
    HintCode.DAMAGED_PICKLE: "recipes.md#load-data-files",
    HintCode.PICKLE_NEEDS_CODE: "recipes.md#load-data-files",
    HintCode.PYTHON_2_PICKLE: "recipes.md#load-data-files",
    HintCode.NUMPY_ALLOW_PICKLE: "recipes.md#load-data-files",
    HintCode.BINARY_FILE: "recipes.md#load-data-files",
    HintCode.TEXT_ENCODING: "recipes.md#load-data-files",
    HintCode.INVALID_JSON: "recipes.md#load-data-files",
    HintCode.JSON_KEYS: "recipes.md#load-data-files",
    HintCode.SOURCE_TOO_LARGE: "recipes.md#load-data-files",
    HintCode.ENEMY_OUT_OF_SIGHT: "recipes.md#handle-an-enemy-that-is-out-of-sight",
    HintCode.NONE_VALUE: "recipes.md#handle-an-enemy-that-is-out-of-sight",
    HintCode.UNEXPECTED_NONE: "recipes.md#common-python-mistakes",
    HintCode.NO_DISTANCE_READINGS: "rules.md#what-agents-can-see",
    HintCode.SLOW_LOAD: "troubleshooting.md#timeouts-and-infinite-loops",
    HintCode.SLOW_START: "troubleshooting.md#timeouts-and-infinite-loops",
    HintCode.MOVE_TIMEOUT: "troubleshooting.md#timeouts-and-infinite-loops",
    HintCode.SLOW_MOVES: "recipes.md#stay-within-the-time-limit",
    HintCode.TOTAL_TIMEOUT: "recipes.md#stay-within-the-time-limit",
    HintCode.EMPTY_LIST: "recipes.md#handle-an-empty-list",
    HintCode.FUNCTION_NOT_CALLED: "recipes.md#common-python-mistakes",
    HintCode.METHOD_RETURNS_NONE: "recipes.md#common-python-mistakes",
    HintCode.MISSING_RETURN: "recipes.md#common-python-mistakes",
    HintCode.SET_INDEX: "recipes.md#common-python-mistakes",
    HintCode.CHANGED_DURING_LOOP: "recipes.md#common-python-mistakes",
    HintCode.UNORDERED_VALUES: "recipes.md#common-python-mistakes",
    HintCode.MISMATCHED_TYPES: "recipes.md#common-python-mistakes",
    HintCode.RECURSION_TOO_DEEP: "recipes.md#common-python-mistakes",
    HintCode.SYNTAX_ERROR: "recipes.md#common-python-mistakes",
    HintCode.BAD_INDENTATION: "recipes.md#common-python-mistakes",
    HintCode.LEADING_ZERO: "recipes.md#common-python-mistakes",
    HintCode.EXCEPT_PARENTHESES: "recipes.md#common-python-mistakes",
    HintCode.LATE_FUTURE_IMPORT: "recipes.md#common-python-mistakes",
    HintCode.CREATE_TEAM_RESULT: "api.md#functions-and-methods-to-implement",
    HintCode.CREATE_TEAM_PARAMETERS: "api.md#functions-and-methods-to-implement",
    HintCode.DISTANCES_NOT_READY: "api.md#functions-and-methods-to-implement",
    HintCode.ERROR_IN_FINAL: "api.md#functions-and-methods-to-implement",
    HintCode.NO_PREVIOUS_OBSERVATION: "api.md#captureagent-your-agents-methods",
    HintCode.POSITION_NOT_IN_MAZE: "api.md#captureagent-your-agents-methods",
    HintCode.GRID_INDEX: "api.md#grid-food-and-walls",
    HintCode.WRONG_PRIORITY_QUEUE: "api.md#util-counters-queues-and-other-helpers",
    HintCode.ILLEGAL_ACTION: "api.md#directions-and-actions",
    HintCode.ACTION_BLOCKED: "api.md#directions-and-actions",
    HintCode.ACTION_MISSPELT: "api.md#directions-and-actions",
    HintCode.ACTION_IN_LIST: "api.md#directions-and-actions",
    HintCode.ACTION_IS_POSITION: "api.md#directions-and-actions",
    HintCode.ACTION_IS_NUMBER: "api.md#directions-and-actions",
    HintCode.INVALID_REPLY: "api.md#directions-and-actions",
    HintCode.SINGLE_PLAYER_API: "api.md#gamestate-the-state-of-the-game",
}

# Stored reports and older runtime images have hints without a code. These patterns match the
# wording of those hints, so do not add any for new hints. The first match wins, and the patterns
# must also work in JavaScript.
_OLD_FILES_WARNING = "kept only at home"
OLD_WORDING = {
    "troubleshooting.md#errors-in-pasted-code": r"not Python code|mixes tabs and spaces",
    "troubleshooting.md#errors-in-older-python-versions": r"use a newer Python",
    "rules.md#other-frameworks": r"different Pacman framework",
    "rules.md#numpy": r"have numpy|needs numpy",
    "rules.md#missing-modules": (
        r"not available|no such name|Agents can import|own files next to|weights of networks"
        r"|only with a whole computer|sandbox has no|Did you mean"
    ),
    COMMON_ERRORS: r"Python 2\b(?!: read)|2to3|Python has (no|it no)|shuffle takes|In Python 3, ",
    "recipes.md#load-data-files": (
        r"file of data|pickle|git LFS|numpy holds|as binary|another encoding|no JSON|JSON has"
        r"|Windows machine|own folder"
    ),
    "recipes.md#handle-an-enemy-that-is-out-of-sight": r"out of sight",
    "troubleshooting.md#timeouts-and-infinite-loops": (
        r"Bound the search|prepare less|top of a file may run"
    ),
    "recipes.md#stay-within-the-time-limit": r"time\.time\(\)|less on every move",
    "recipes.md#handle-an-empty-list": r"list can be empty",
    "recipes.md#common-python-mistakes": (
        r"write \(\)|return None: write|returned None|no first element|changes what it goes"
        r"|have no order|different kinds|Indent every|cannot read this line|is no Python"
        r"|top of the file: only|bound its depth|cannot start with 0|types in parentheses"
    ),
    "rules.md#importing-your-own-modules": r"side by side, not in a package",
    "rules.md#moving-eating-and-capsules": r"Positions can be floats",
    "rules.md#limits": r"[Mm]emory|Keep less",
    "rules.md#threads-timers-and-alarms": r"alarm|Nothing runs beside",
    "rules.md#processes-and-network-access": (
        r"There is no (screen|network)|answer input|end their process"
    ),
    "rules.md#naming-styles": r"chooseAction goes with",
    "troubleshooting.md#debug-your-agent": r"breakpoint",
    "api.md#functions-and-methods-to-implement": (
        r"must return a list|Compare the parameters|begin your registerInitialState|final\(\) is"
    ),
    "api.md#captureagent-your-agents-methods": r"getPreviousObservation|getMazeDistance",
    "api.md#grid-food-and-walls": r"a Grid are asked",
    "api.md#util-counters-queues-and-other-helpers": r"PriorityQueue",
    "api.md#directions-and-actions": r"this action|[Tt]he action|legal actions|a wall to",
    "api.md#gamestate-the-state-of-the-game": r"one-player projects",
}


class GuideLink(NamedTuple):
    """A hint about an agent error, with the URL of the guide section that explains the error.

    `code` identifies the hint. It is None for hints that were stored before hints had codes.
    """

    text: str
    url: str
    code: HintCode | None


class HintUrls(TypedDict):
    """The guide URLs for all hints, in the form that `static/js/play/report.js` reads."""

    byCode: dict[str, str]
    byOldWording: list[tuple[str, str]]
    fallback: str


@cache
def hint_urls() -> HintUrls:
    """Return the guide URLs for hints, by hint code or, for old hints, by a text pattern."""
    return {
        "byCode": {code: site_url(link) for code, link in LINKS_BY_CODE.items()},
        "byOldWording": [(pattern, site_url(link)) for link, pattern in OLD_WORDING.items()],
        "fallback": site_url(COMMON_ERRORS),
    }


def guide_link(hint: str) -> GuideLink:
    """Return the text of a stored hint or warning, and the URL of its section in the guide."""
    code, text = parse_hint(hint)
    if code is None and _OLD_FILES_WARNING in text:
        code = HintCode.FILES_NOT_SAVED
    urls = hint_urls()
    if code is not None:
        return GuideLink(text, urls["byCode"][code], code)
    matches = (url for pattern, url in urls["byOldWording"] if re.search(pattern, text))
    return GuideLink(text, next(matches, urls["fallback"]), None)
