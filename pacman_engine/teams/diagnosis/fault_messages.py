"""Readable versions of the messages that the referee records when an agent forfeits a match.

The recorded wording must never change. It is part of the match result, and volunteers' computers
must produce identical results even if they run different releases. This module therefore rewords
the messages only for display.

It also rewords the messages that the sandbox writes to an agent's stderr. Messages of the agent's
own exceptions are shown unchanged.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any, overload

_SECONDS = r"([\d.e+-]+?)(?:\.0)? s"
_UNREADABLE = "The agent sent a reply that the referee could not read."
_READABLE = {
    rf"The move was not done after {_SECONDS}\.": r"Timed out: a move took longer than \1 s.",
    rf"Loading the file was not done after {_SECONDS}\.": (
        r"Timed out: loading the team's code took longer than \1 s."
    ),
    rf"(createTeam|registerInitialState|final) was not done after {_SECONDS}\.": (
        r"Timed out: \1() took longer than \2 s."
    ),
    rf"The move took {_SECONDS}; {_SECONDS} are allowed\.": (
        r"Timed out: a move took \1 s. The limit is \2 s."
    ),
    rf"This was move number (\d+) that took more than {_SECONDS}\.": (
        r"Too many slow moves: each move that takes longer than \2 s earns a warning, and warning "
        r"number \1 forfeits the match."
    ),
    rf"Agent (\d) has used up its {_SECONDS} for all moves of the match\.": (
        r"Timed out: agent \1 used up its total time of \2 s for the match."
    ),
    r"It had used all of its native stack\. Is there a recursion without end\?": (
        "Stack overflow: the agent's function calls were nested too deeply."
    ),
    r"Its interpreter broke down\. It had no memory left\.": (
        "Out of memory: the agent used all of its memory, and Python crashed."
    ),
    r"Its interpreter broke down\.": "The agent's Python interpreter crashed.",
    r"It ended its own process\.": "The agent ended its own process.",
    r"It asked for what the sandbox does not have: writing characters that are no bytes\.": (
        "The agent wrote invalid data to its output."
    ),
    r"It asked for what the sandbox does not have: waiting on a clock of the system\.": (
        "The agent tried to wait on a system clock, which the sandbox does not allow."
    ),
    r"It asked for what the sandbox does not have: (.*)\.": (
        r"The agent made a request that the sandbox does not allow: \1."
    ),
    r"It reached for (.*), which the sandbox does not have\.": (
        r"The agent tried to use something that the sandbox does not provide: \1."
    ),
    r"It sent a reply of (\d+) characters; (\d+) are allowed\.": (
        r"The agent sent the referee a reply of \1 characters. The limit is \2 characters."
    ),
    r"It sent a reply that is no action\.": "The agent's reply to the referee was not an action.",
    r"It sent a reply that the referee cannot read\.": _UNREADABLE,
    r"It sent what is no reply.*": _UNREADABLE,
    r"It sent something on the reply pipe .*": (
        "The agent sent data that the referee had not asked for."
    ),
    r"It sent a reply that is not JSON\.": _UNREADABLE,
    r"It sent a reply of (\d+) bytes, where (\d+) are allowed\.": (
        r"The agent sent the referee a reply of \1 bytes. The limit is \2 bytes."
    ),
    r"It made more than (\d+) files or folders, or wrote more than (\d+) MB\.": (
        r"The agent created more than \1 files or folders, or wrote more than \2 MB."
    ),
    r"SystemExit: (SIG\w+) came, and no handler was set for it": (
        r"SystemExit: the agent received \1, but has no handler for this signal"
    ),
    # From older runtime images, which running tournaments keep using.
    r"MemoryError: there is no memory left for this\.": "MemoryError: the agent ran out of memory.",
    r"An exception was raised that cannot be described\.": (
        "The agent raised an exception whose details could not be read."
    ),
}
# A replacement must not be longer than the original, because the size of output is limited.
_ABOUT_THREADS = {
    "this thread waits for an agent that stands still: nothing runs beside an agent": (
        "this thread waited too long: threads do not run in parallel in the sandbox"
    ),
    "this call was ended at the time-out of an earlier wait: nothing runs beside an agent": (
        "this call was stopped when an earlier wait timed out: threads do not run in parallel"
    ),
    "was ended when its time was over: nothing runs beside an agent in the sandbox": (
        "was stopped at its timeout: threads do not run in parallel in the sandbox"
    ),
}


def readable_stderr(text: str) -> str:
    """Return an agent's stderr with readable versions of the sandbox's messages about threads."""
    for recorded, readable in _ABOUT_THREADS.items():
        text = text.replace(recorded, readable)
    return text


def readable_message(message: str) -> str:
    """Return a fault's message as it should be shown. Applying this twice changes nothing."""
    for recorded, readable in _READABLE.items():
        if found := re.fullmatch(recorded, message):
            return found.expand(readable)
    return readable_stderr(message)


@overload
def readable_fault(fault: Mapping[str, Any]) -> dict[str, Any]: ...
@overload
def readable_fault(fault: None) -> None: ...
def readable_fault(fault: Mapping[str, Any] | None) -> dict[str, Any] | None:
    """Return a copy of a fault from a match log, with its message reworded for display.

    Do not use this for job results, whose wording must be identical on all computers.
    """
    return None if fault is None else {**fault, "message": readable_message(fault["message"])}
