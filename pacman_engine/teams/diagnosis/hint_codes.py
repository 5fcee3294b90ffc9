"""Stable codes for hints, and the format in which a hint is stored.

Reports and logs store a hint as one string that ends with its code, as in
``The list is empty. [empty-list]``. Pages hide the code and use it to link to the guide.
The wording of a hint may change at any time. Never rename or remove a code, because stored
reports contain it.
"""

from __future__ import annotations

from enum import StrEnum
from typing import NamedTuple

MAX_HINT_LENGTH = 1_000
"""The maximum length of a stored hint, including its code."""


class HintCode(StrEnum):
    # Time and memory
    SLOW_LOAD = "slow-load"
    SLOW_START = "slow-start"
    MOVE_TIMEOUT = "move-timeout"
    SLOW_MOVES = "slow-moves"
    TOTAL_TIMEOUT = "total-timeout"
    OUT_OF_MEMORY = "out-of-memory"
    VALUE_TOO_LARGE = "value-too-large"
    SOURCE_TOO_LARGE = "source-too-large"
    RECURSION_TOO_DEEP = "recursion-too-deep"

    # The agent API
    CREATE_TEAM_RESULT = "create-team-result"
    CREATE_TEAM_PARAMETERS = "create-team-parameters"
    DISTANCES_NOT_READY = "distances-not-ready"
    ERROR_IN_FINAL = "error-in-final"
    MISSING_METHOD = "missing-method"
    ENEMY_OUT_OF_SIGHT = "enemy-out-of-sight"
    NONE_VALUE = "none-value"
    UNEXPECTED_NONE = "unexpected-none"
    NO_DISTANCE_READINGS = "no-distance-readings"
    NO_PREVIOUS_OBSERVATION = "no-previous-observation"
    POSITION_NOT_IN_MAZE = "position-not-in-maze"
    FLOAT_INDEX = "float-index"
    GRID_INDEX = "grid-index"
    WRONG_PRIORITY_QUEUE = "wrong-priority-queue"
    SINGLE_PLAYER_API = "single-player-api"
    OTHER_FRAMEWORK = "other-framework"

    # The value that chooseAction returns
    ILLEGAL_ACTION = "illegal-action"
    ACTION_BLOCKED = "action-blocked"
    ACTION_MISSPELT = "action-misspelt"
    ACTION_IN_LIST = "action-in-list"
    ACTION_IS_POSITION = "action-is-position"
    ACTION_IS_NUMBER = "action-is-number"
    MISSING_RETURN = "missing-return"
    INVALID_REPLY = "invalid-reply"

    # Common Python mistakes
    EMPTY_LIST = "empty-list"
    FUNCTION_NOT_CALLED = "function-not-called"
    METHOD_RETURNS_NONE = "method-returns-none"
    SET_INDEX = "set-index"
    CHANGED_DURING_LOOP = "changed-during-loop"
    UNORDERED_VALUES = "unordered-values"
    MISMATCHED_TYPES = "mismatched-types"

    # Syntax and Python versions
    SYNTAX_ERROR = "syntax-error"
    BAD_INDENTATION = "bad-indentation"
    MIXED_INDENTATION = "mixed-indentation"
    INVALID_CHARACTER = "invalid-character"
    LEADING_ZERO = "leading-zero"
    EXCEPT_PARENTHESES = "except-parentheses"
    LATE_FUTURE_IMPORT = "late-future-import"
    PASTED_TEXT = "pasted-text"
    PYTHON_2_SYNTAX = "python-2-syntax"
    CHANGED_IN_PYTHON_3 = "changed-in-python-3"
    REMOVED_FROM_PYTHON = "removed-from-python"
    NEEDS_NEWER_PYTHON = "needs-newer-python"

    # Imports
    MISSING_MODULE = "missing-module"
    MISSING_NUMPY = "missing-numpy"
    UNSUPPORTED_PACKAGE = "unsupported-package"
    MISSING_NAME = "missing-name"
    STANDARD_LIBRARY_NAME = "standard-library-name"
    RELATIVE_IMPORT = "relative-import"

    # Data files
    FILE_NOT_FOUND = "file-not-found"
    FILE_NOT_ALLOWED = "file-not-allowed"
    FILE_LIMIT = "file-limit"
    FILES_NOT_SAVED = "files-not-saved"
    WINDOWS_PATH = "windows-path"
    GIT_LFS_POINTER = "git-lfs-pointer"
    DAMAGED_PICKLE = "damaged-pickle"
    PICKLE_NEEDS_CODE = "pickle-needs-code"
    PYTHON_2_PICKLE = "python-2-pickle"
    NUMPY_ALLOW_PICKLE = "numpy-allow-pickle"
    BINARY_FILE = "binary-file"
    TEXT_ENCODING = "text-encoding"
    INVALID_JSON = "invalid-json"
    JSON_KEYS = "json-keys"

    # The sandbox
    NO_CONCURRENCY = "no-concurrency"
    NO_GPU = "no-gpu"
    NO_SCREEN = "no-screen"
    NO_INPUT = "no-input"
    UNHANDLED_ALARM = "unhandled-alarm"
    PROCESS_EXITED = "process-exited"
    BREAKPOINT = "breakpoint"


class Hint(NamedTuple):
    code: HintCode
    text: str


class ParsedHint(NamedTuple):
    """A stored hint. ``code`` is None if the hint was written before hints had codes."""

    code: HintCode | None
    text: str


_BY_SUFFIX = {f"{code}]": code for code in HintCode}


def format_hint(hint: Hint) -> str:
    """Format a hint as "text [code]", shortening only the text to fit `MAX_HINT_LENGTH`."""
    suffix = f" [{hint.code}]"
    max_length = MAX_HINT_LENGTH - len(suffix)
    text = hint.text if len(hint.text) <= max_length else f"{hint.text[: max_length - 1]}…"
    return text + suffix


def parse_hint(stored: str) -> ParsedHint:
    """Split a stored hint into its code and its text.

    Only a known code at the very end counts, because the text may quote a student's code.
    """
    text, separator, suffix = stored.rpartition(" [")
    code = _BY_SUFFIX.get(suffix) if separator else None
    return ParsedHint(code, text if code else stored)
