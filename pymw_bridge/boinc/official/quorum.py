"""Validation of an official server's outputs: a quorum of a job's copies must agree."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from pymw_bridge.boinc.official.client import Client
from pymw_bridge.boinc.official.replies import RequestRejected
from pymw_bridge.boinc.task_documents import read_output
from pymw_bridge.boinc.validation.output_check import Finding, result_digest
from pymw_bridge.codec import ResultDocument
from pymw_bridge.errors import CodecError, InterfaceException
from pymw_bridge.task import Task

__all__ = ["Examine", "InvalidOutput", "Quorum", "QuorumSettings", "UnusableOutput", "examine"]

Examine = Callable[[Task, bytes], Finding]
"""The type of a function that checks a task's output.

The output bytes are untrusted, and the function may be called from several threads at once.
"""

MAX_OUTPUT_BYTES = 64 << 20
_MAX_FETCHED_COPIES = 16
_MAX_COPIES = 5
_DELETED = (
    "the project had already deleted the output; ask its operator to set delete_delay_hours in"
    " config.xml"
)


class QuorumSettings:
    """The number of `copies` to compute of each job, and the `quorum` of copies that must agree.

    Both can be changed later. Raises InterfaceException for values that a project would reject.
    """

    def __init__(self, quorum: int) -> None:
        self.quorum = self.copies = 1
        self.change(quorum, quorum)

    def change(self, quorum: int, copies: int) -> None:
        """Set the quorum and the number of copies for future submissions and incoming results."""
        if not 1 <= quorum <= copies <= _MAX_COPIES:
            received = f"got quorum={quorum!r}, copies={copies!r}"
            raise InterfaceException(
                f"quorum and copies must satisfy 1 <= quorum <= copies <= {_MAX_COPIES}; {received}"
            )
        self.quorum, self.copies = quorum, copies


class UnusableOutput(Exception):
    """The job's output is missing or unusable. Another attempt may succeed."""


class InvalidOutput(Exception):
    """A job's output blames a submitted program for a failure.

    Volunteer hosts are not trusted to report such failures, so the output is rejected. Another
    attempt at the task would not help.
    """


def examine(task: Task, output: bytes) -> Finding:
    """Accept any output that can be parsed, and return a `Finding` with its digest."""
    try:
        return Finding(result_digest(read_output(output, MAX_OUTPUT_BYTES)))
    except CodecError as error:
        return Finding(problem=f"the result cannot be read: {error}")


class Quorum:
    """Downloads a job's outputs and accepts a result once a quorum of the copies agree."""

    def __init__(self, client: Client, votes: QuorumSettings, examine: Examine) -> None:
        self._client = client
        self._quorum_settings = votes
        self._examine = examine

    def result(self, task: Task, job: str) -> ResultDocument:
        """Return a job's agreed result, or raise UnusableOutput, InvalidOutput or ServerAway."""
        votes: dict[str, int] = {}
        problem = ""
        for output in self._outputs(job):
            finding = self._examine(task, output)
            if finding.faults:
                raise InvalidOutput(
                    "the result blames a program for a fault, and hosts are not trusted to report"
                    " faults"
                )
            problem = finding.problem or problem
            if finding.digest:
                votes[finding.digest] = votes.get(finding.digest, 0) + 1
                if votes[finding.digest] == self._quorum_settings.quorum:
                    return read_output(output, MAX_OUTPUT_BYTES)
        raise UnusableOutput(problem or "the hosts' results do not agree")

    def _outputs(self, job: str) -> Iterator[bytes]:
        """Yield the job's canonical output if the quorum is 1, otherwise that of each copy."""
        if self._quorum_settings.quorum == 1:
            try:
                yield self._client.output(job)
            except RequestRejected as refusal:
                raise _unusable(refusal) from refusal
            return
        missing = None
        for number in range(_MAX_FETCHED_COPIES):
            try:
                yield self._client.output_of_copy(job, number)
            except RequestRejected as refusal:  # a failed copy has no output
                if "no job instance" in str(refusal):
                    break
                missing = refusal
        if missing is not None:
            raise _unusable(missing)


def _unusable(refusal: RequestRejected) -> UnusableOutput:
    return UnusableOutput(
        _DELETED if "no such file" in str(refusal) else f"the job has no output: {refusal}"
    )
