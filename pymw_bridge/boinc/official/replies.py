"""What an official server answers, read tolerantly: PHP's messages may stand anywhere in it."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from enum import IntEnum

from pymw_bridge.boinc.protocol.account_rpc import BoincError
from pymw_bridge.boinc.protocol.xml_reader import Element, Limits, ProtocolError, parse

__all__ = [
    "BatchInfo",
    "BatchState",
    "BrokenReply",
    "Changes",
    "Failure",
    "NoAccess",
    "NoServer",
    "Refused",
    "ServerAway",
    "has_messages_of_php",
    "read",
    "read_absent",
    "read_batches",
    "read_changes",
    "read_copies",
    "read_failures",
    "read_numbers",
]

_LIMITS = Limits(nbytes=64 << 20, marks=4_000_000)
_MOST_TEXT = 300  # characters of an error's text, which may hold whole SQL statements
_OF_OPERATOR = (
    "no authenticator",
    "bad authenticator",
    "no submit access",
    "no file access",
    "app not found",
)
# Elements that are never closed: `abort_jobs` writes one for each job.
_OPEN = re.compile(rb"<aborted [^<>]*>")
_PHP = re.compile(rb"<b>(Fatal error|Warning|Notice|Deprecated)</b>:")


class ServerAway(Exception):
    """The server cannot answer now; the same request may be sent again later."""


class NoServer(ServerAway):
    """What answers is no BOINC server that takes jobs."""


class BrokenReply(ServerAway):
    """The server failed while it answered; `said` is what came before."""

    def __init__(self, text: str, said: bytes = b"") -> None:
        super().__init__(text)
        self.said = said


class Refused(Exception):
    """The server understood a request and will not carry it out; the text is its own."""


class NoAccess(Refused):
    """The account may not do this, or the project lacks something: only its operator can help."""


class BatchState(IntEnum):
    """Where a batch of jobs is on its way."""

    NEW = 0
    IN_PROGRESS = 1
    COMPLETE = 2
    ABORTED = 3
    RETIRED = 4


@dataclass(frozen=True, slots=True)
class BatchInfo:
    """A batch as the server lists it; times are the server's."""

    id: int
    name: str
    state: int
    created: float
    completed: float


@dataclass(frozen=True, slots=True)
class Changes:
    """By name, the states of jobs that changed: UNSENT, IN_PROGRESS, DONE or ERROR."""

    server_time: float
    states: dict[str, str]


@dataclass(frozen=True, slots=True)
class Failure:
    """Why a job failed: the server's word for it, and the exit status of each copy that failed."""

    reason: str
    exit_statuses: tuple[int, ...] = ()


def read(data: bytes, operation: str) -> Element:
    """The element that answers an operation.

    Raises Refused with the server's reason, ServerAway during maintenance, BrokenReply for half an
    answer and NoServer for none.
    """
    data = _OPEN.sub(b"", data)
    root = operation if f"<{operation}>".encode() in data else "error"
    try:
        element = parse(data, root, limits=_LIMITS, raw=frozenset({"error_msg"}))
    except ProtocolError as problem:
        if f"<{root}>".encode() not in data:
            raise NoServer(f"the response to {operation} is not a BOINC reply") from problem
        raise BrokenReply(f"the server's reply to {operation} is incomplete", data) from problem
    error = element if root == "error" else element.child("error")
    if error is not None:
        raise _refusal(error)
    return element


def has_messages_of_php(data: bytes) -> bool:
    """Whether PHP has written its own messages into a reply."""
    return _PHP.search(data) is not None


def _refusal(error: Element) -> Exception:
    text = " ".join(error.text_of("error_msg", most=4 * _MOST_TEXT).split())[:_MOST_TEXT]
    if error.integer_of("error_num", least=-(2**31)) == BoincError.PROJECT_DOWN:
        return ServerAway(text or "project down for maintenance")
    kind = NoAccess if text.startswith(_OF_OPERATOR) else Refused
    return kind(text or "the server gave no reason")


def read_absent(data: bytes) -> list[int]:
    """Of the files that `query_files` asked for, the indices of those that are missing."""
    absent = read(data, "query_files").child("absent_files")
    if absent is None:
        raise BrokenReply("the server's reply to query_files has no file list")
    return [int(file.text) for file in absent.all("file") if file.text.isdecimal()]


def read_batches(data: bytes) -> list[BatchInfo]:
    """The account's batches that are not retired."""
    return [
        BatchInfo(
            id=batch.integer_of("id"),
            name=batch.text_of("name"),
            state=batch.integer_of("state"),
            created=batch.number_of("create_time"),
            completed=batch.number_of("completion_time"),
        )
        for batch in read(data, "query_batches").all("batch")
    ]


def read_changes(data: bytes) -> Changes:
    """The answer of `query_batch2`."""
    element = read(data, "query_batch2")
    states = {job.text_of("job_name"): job.text_of("status") for job in element.all("job")}
    return Changes(element.number_of("server_time"), states)


def read_failures(data: bytes) -> dict[str, Failure]:
    """By name, the failed jobs in the answer of `query_batch` with details."""
    return {
        job.text_of("name"): Failure(job.text_of("error"), tuple(_exit_statuses(job)))
        for job in read(data, "query_batch").all("job")
        if job.text_of("status") == "error"
    }


def _exit_statuses(job: Element) -> Iterator[int]:
    for status in job.all("exit_status"):
        text = status.raw.strip()
        if re.fullmatch(r"-?[0-9]{1,10}", text):
            yield int(text)


def read_numbers(data: bytes) -> dict[str, int]:
    """By name, the numbers of the jobs in the answer of `query_batch`."""
    jobs = read(data, "query_batch").all("job")
    return {job.text_of("name"): job.integer_of("id") for job in jobs}


def read_copies(data: bytes) -> list[str]:
    """In words of the server, how each copy of a job is; the answer of `query_job`."""
    return [copy.text_of("state") for copy in read(data, "query_job").all("instance")]
