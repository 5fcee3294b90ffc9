"""Reading an output file as evidence: what the validator knows of a result by itself."""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Protocol

from pymw_bridge.boinc.documents import read_output
from pymw_bridge.boinc.rows import Result, Workunit
from pymw_bridge.codec import ResultDocument, canonical
from pymw_bridge.errors import CodecError

__all__ = ["DocumentJudge", "Finding", "Judge", "result_digest"]

_MOST_BYTES = 64 << 20


@dataclass(frozen=True, slots=True)
class Finding:
    """What is in an output file.

    `digest` is equal exactly for equal evidence. `faults`: it charges somebody's program with a
    fault. `problem` says why the result is refused, "" if it is not; `forged` that no honest
    computing can have made it.
    """

    digest: str = ""
    faults: bool = False
    problem: str = ""
    forged: bool = False

    def __post_init__(self) -> None:
        if bool(self.digest) is bool(self.problem):
            raise ValueError("a Finding must have either a digest or a problem, but not both")
        if self.forged and not self.problem:
            raise ValueError("a Finding marked as forged must give the reason in `problem`")


class Judge(Protocol):
    """Reads output files. May use processes; must not use the store."""

    def examine(self, jobs: Sequence[tuple[Workunit, Result, Path]]) -> list[Finding]:
        """One finding for each job, in their order.

        A file is hostile: whatever is wrong with it is a finding. An exception means that the
        judge could not work; the results are examined again later.
        """


class DocumentJudge:
    """Believes what an output file says, if it can be read: agreement has to do the rest.

    `most_bytes` limits a file, and what it is decompressed to.
    """

    def __init__(self, *, most_bytes: int = _MOST_BYTES) -> None:
        self._most_bytes = most_bytes

    def examine(self, jobs: Sequence[tuple[Workunit, Result, Path]]) -> list[Finding]:
        return [self._finding(path) for _, _, path in jobs]

    def _finding(self, path: Path) -> Finding:
        try:
            return Finding(result_digest(read_output(path, self._most_bytes)))
        except CodecError as error:
            return Finding(problem=str(error))


def result_digest(document: ResultDocument) -> str:
    """SHA-256 (hex) of what a task came to: its value, or the type of its error.

    What it printed, its traceback and its time may differ from host to host.
    """
    error = document.error["type"] if document.error is not None else None
    content = {"ok": document.ok, "value": document.value, "error": error}
    return hashlib.sha256(canonical(content).encode("ascii")).hexdigest()
