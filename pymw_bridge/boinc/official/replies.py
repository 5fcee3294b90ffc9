"""Parsers for an official BOINC server's replies, which tolerate PHP warnings anywhere."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from enum import IntEnum

from pymw_bridge.boinc.protocol.account_rpc import BoincError
from pymw_bridge.boinc.protocol.xml_reader import Element, Limits, ProtocolError, parse

__all__ = [
    "AccessDenied",
    "BatchInfo",
    "BatchState",
    "BrokenReply",
    "Changes",
    "Failure",
    "NoServer",
    "RequestRejected",
    "ServerAway",
    "has_php_messages",
    "read",
    "read_absent",
    "read_batches",
    "read_changes",
    "read_copies",
    "read_failures",
    "read_job_ids",
]

_LIMITS = Limits(nbytes=64 << 20, tags=4_000_000)
_MAX_ERROR_LENGTH = 300  # characters; an error message may contain entire SQL statements
_ACCESS_ERRORS = (
    "no authenticator",
    "bad authenticator",
    "no submit access",
    "no file access",
    "app not found",
)
# Matches the unclosed element that `abort_jobs` writes for each job.
_UNCLOSED = re.compile(rb"<aborted [^<>]*>")
_PHP = re.compile(rb"<b>(Fatal error|Warning|Notice|Deprecated)</b>:")


class ServerAway(Exception):
    """The server cannot answer at the moment. The request can be retried later."""


class NoServer(ServerAway):
    """The response did not come from a BOINC server that accepts jobs."""


class BrokenReply(ServerAway):
    """The server failed while replying. `body` is the part of the reply that was received."""

    def __init__(self, text: str, body: bytes = b"") -> None:
        super().__init__(text)
        self.body = body


class RequestRejected(Exception):
    """The server understood the request but rejected it. The message is the server's own."""


class AccessDenied(RequestRejected):
    """A permission or the app is missing. Only the project's operator can fix this."""


class BatchState(IntEnum):
    NEW = 0
    IN_PROGRESS = 1
    COMPLETE = 2
    ABORTED = 3
    RETIRED = 4


@dataclass(frozen=True, slots=True)
class BatchInfo:
    """A batch as listed by the server. The times use the server's clock."""

    id: int
    name: str
    state: int
    created: float
    completed: float


@dataclass(frozen=True, slots=True)
class Changes:
    """The new states of changed jobs, keyed by job name: UNSENT, IN_PROGRESS, DONE or ERROR."""

    server_time: float
    states: dict[str, str]


@dataclass(frozen=True, slots=True)
class Failure:
    """The server's reason for a job's failure, and the exit status of each failed copy."""

    reason: str
    exit_statuses: tuple[int, ...] = ()


def read(data: bytes, operation: str) -> Element:
    """Parse the reply to an operation and return its root element.

    Raises RequestRejected with the server's reason, ServerAway during maintenance,
    BrokenReply for an incomplete reply, and NoServer if the data is not a BOINC reply.
    """
    data = _UNCLOSED.sub(b"", data)
    root = operation if f"<{operation}>".encode() in data else "error"
    try:
        element = parse(data, root, limits=_LIMITS, raw=frozenset({"error_msg"}))
    except ProtocolError as problem:
        if f"<{root}>".encode() not in data:
            raise NoServer(f"the response to {operation} is not a BOINC reply") from problem
        raise BrokenReply(f"the server's reply to {operation} is incomplete", data) from problem
    error = element if root == "error" else element.child("error")
    if error is not None:
        raise _exception_for(error)
    return element


def has_php_messages(data: bytes) -> bool:
    return _PHP.search(data) is not None


def _exception_for(error: Element) -> Exception:
    text = " ".join(error.text_of("error_msg", max_bytes=4 * _MAX_ERROR_LENGTH).split())[
        :_MAX_ERROR_LENGTH
    ]
    if error.integer_of("error_num", minimum=-(2**31)) == BoincError.PROJECT_DOWN:
        return ServerAway(text or "project down for maintenance")
    kind = AccessDenied if text.startswith(_ACCESS_ERRORS) else RequestRejected
    return kind(text or "the server gave no reason")


def read_absent(data: bytes) -> list[int]:
    """Parse a `query_files` reply and return the indices of the files that the server lacks."""
    absent = read(data, "query_files").child("absent_files")
    if absent is None:
        raise BrokenReply("the server's reply to query_files has no file list")
    return [int(file.text) for file in absent.all("file") if file.text.isdecimal()]


def read_batches(data: bytes) -> list[BatchInfo]:
    """Parse a `query_batches` reply, which lists the account's batches that are not retired."""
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
    """Parse a `query_batch2` reply, which lists the jobs whose state has changed."""
    element = read(data, "query_batch2")
    states = {job.text_of("job_name"): job.text_of("status") for job in element.all("job")}
    return Changes(element.number_of("server_time"), states)


def read_failures(data: bytes) -> dict[str, Failure]:
    """Parse a detailed `query_batch` reply and return the failures, keyed by job name."""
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


def read_job_ids(data: bytes) -> dict[str, int]:
    jobs = read(data, "query_batch").all("job")
    return {job.text_of("name"): job.integer_of("id") for job in jobs}


def read_copies(data: bytes) -> list[str]:
    return [copy.text_of("state") for copy in read(data, "query_job").all("instance")]
