"""The states of workunits and results, with BOINC's own names and numbers.

BOINC's database and protocol define the numbers. This project's tables and replies use them
unchanged, so that anyone who knows BOINC can read them.
"""

from __future__ import annotations

from collections.abc import Mapping
from enum import IntEnum, IntFlag

__all__ = [
    "LOST_OUTCOMES",
    "OLDEST_CLIENT",
    "RESULT_TRANSITIONS",
    "AssimilateState",
    "ClientState",
    "ErrorMask",
    "FileDeleteState",
    "Outcome",
    "Reach",
    "ServerState",
    "ValidateState",
]

OLDEST_CLIENT = (7, 2)
"""The oldest supported client version, as (major, minor).

Older clients cannot read the download URLs in scheduler replies.
"""


class ServerState(IntEnum):
    INACTIVE = 1
    UNSENT = 2
    IN_PROGRESS = 4
    OVER = 5


RESULT_TRANSITIONS: Mapping[ServerState, frozenset[ServerState]] = {
    ServerState.INACTIVE: frozenset({ServerState.UNSENT, ServerState.OVER}),
    ServerState.UNSENT: frozenset({ServerState.IN_PROGRESS, ServerState.OVER}),
    ServerState.IN_PROGRESS: frozenset({ServerState.OVER}),
    # A report that arrives after the deadline replaces NO_REPLY with the actual outcome.
    ServerState.OVER: frozenset({ServerState.OVER}),
}


class Outcome(IntEnum):
    """The way a result ended. Only meaningful once its server state is OVER."""

    INIT = 0
    SUCCESS = 1
    COULDNT_SEND = 2
    CLIENT_ERROR = 3
    NO_REPLY = 4
    DIDNT_NEED = 5
    VALIDATE_ERROR = 6
    CLIENT_DETACHED = 7


LOST_OUTCOMES = frozenset(
    {Outcome.CLIENT_ERROR, Outcome.NO_REPLY, Outcome.DIDNT_NEED, Outcome.CLIENT_DETACHED}
)
"""Outcomes of results that were sent to a host but produced no output."""


class ValidateState(IntEnum):
    INIT = 0
    VALID = 1
    INVALID = 2
    NO_CHECK = 3
    INCONCLUSIVE = 4
    TOO_LATE = 5


class ClientState(IntEnum):
    NEW = 0
    FILES_DOWNLOADING = 1
    FILES_DOWNLOADED = 2
    COMPUTE_ERROR = 3
    FILES_UPLOADING = 4
    FILES_UPLOADED = 5
    ABORTED = 6
    UPLOAD_FAILED = 7


class AssimilateState(IntEnum):
    """Progress of handing a workunit's outcome to the task that requested it."""

    INIT = 0
    READY = 1
    DONE = 2


class FileDeleteState(IntEnum):
    INIT = 0
    READY = 1
    DONE = 2
    ERROR = 3


class ErrorMask(IntFlag):
    """The reasons why a workunit ended without a canonical result."""

    NONE = 0
    COULDNT_SEND = 1
    TOO_MANY_ERRORS = 2
    TOO_MANY_SUCCESSES = 4
    TOO_MANY_TOTAL = 8
    CANCELLED = 16
    NO_CANONICAL = 32


class Reach(IntEnum):
    """The group of hosts that may receive a workunit."""

    TRUSTED = 1
    VOLUNTEERS = 2
