"""What the copies of a job say, and whether that is enough to believe it."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from pymw_bridge.boinc.documents import read_output
from pymw_bridge.boinc.official.client import Client
from pymw_bridge.boinc.official.replies import Refused
from pymw_bridge.boinc.validation.output_check import Finding, result_digest
from pymw_bridge.codec import ResultDocument
from pymw_bridge.errors import CodecError, InterfaceException
from pymw_bridge.task import Task

__all__ = ["Examine", "Opinions", "Unbelievable", "Unusable", "Votes", "examine"]

Examine = Callable[[Task, bytes], Finding]
"""What is in an output of a task. The bytes are a stranger's; called from several threads."""

MOST_BYTES = 64 << 20
_MOST_COPIES = 16
_MOST_VOTES = 5
_DELETED = (
    "the project had already deleted the output; ask its operator to set delete_delay_hours in"
    " config.xml"
)


class Votes:
    """So many `copies` of each job are computed, `quorum` of them must agree; may be changed.

    InterfaceException for numbers that a project would not take.
    """

    def __init__(self, quorum: int) -> None:
        self.quorum = self.copies = 1
        self.change(quorum, quorum)

    def change(self, quorum: int, copies: int) -> None:
        """For jobs that are submitted from now on, and for results that come."""
        if not 1 <= quorum <= copies <= _MOST_VOTES:
            said = f"got quorum={quorum!r}, copies={copies!r}"
            raise InterfaceException(
                f"quorum and copies must satisfy 1 <= quorum <= copies <= {_MOST_VOTES}; {said}"
            )
        self.quorum, self.copies = quorum, copies


class Unusable(Exception):
    """There is no output, or none that can be used: another attempt may bring one."""


class Unbelievable(Exception):
    """Hosts may not say that: another attempt would change nothing."""


def examine(task: Task, output: bytes) -> Finding:
    """Believes what an output says, if it can be read."""
    try:
        return Finding(result_digest(read_output(output, MOST_BYTES)))
    except CodecError as error:
        return Finding(problem=f"the result cannot be read: {error}")


class Opinions:
    """Fetches outputs; a quorum of a job's copies must say the same."""

    def __init__(self, client: Client, votes: Votes, examine: Examine) -> None:
        self._client = client
        self._votes = votes
        self._examine = examine

    def result(self, task: Task, job: str) -> ResultDocument:
        """What a job that is done came to. Raises Unusable, Unbelievable, ServerAway."""
        votes: dict[str, int] = {}
        problem = ""
        for output in self._outputs(job):
            finding = self._examine(task, output)
            if finding.faults:
                raise Unbelievable(
                    "the result blames a program for a fault, and hosts are not trusted to report"
                    " faults"
                )
            problem = finding.problem or problem
            if finding.digest:
                votes[finding.digest] = votes.get(finding.digest, 0) + 1
                if votes[finding.digest] == self._votes.quorum:
                    return read_output(output, MOST_BYTES)
        raise Unusable(problem or "the hosts' results do not agree")

    def _outputs(self, job: str) -> Iterator[bytes]:
        """The output that counts, or those of all copies if more than one must be believed."""
        if self._votes.quorum == 1:
            try:
                yield self._client.output(job)
            except Refused as refusal:
                raise _unusable(refusal) from refusal
            return
        missing = None
        for number in range(_MOST_COPIES):
            try:
                yield self._client.output_of_copy(job, number)
            except Refused as refusal:  # a copy that failed has none
                if "no job instance" in str(refusal):
                    break
                missing = refusal
        if missing is not None:
            raise _unusable(missing)


def _unusable(refusal: Refused) -> Unusable:
    return Unusable(
        _DELETED if "no such file" in str(refusal) else f"the job has no output: {refusal}"
    )
