"""Client for the official BOINC server's remote job submission API, with one method per
operation.
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterable, Sequence
from contextlib import suppress
from enum import Enum

from pymw_bridge.boinc.official import replies
from pymw_bridge.boinc.official.names import root_of
from pymw_bridge.boinc.official.replies import BatchInfo, BrokenReply, Changes, Failure, Refused
from pymw_bridge.boinc.official.requests import Job, request, submission
from pymw_bridge.boinc.official.transport import Web

__all__ = ["Client", "Fate"]

_JOBS = "submit_rpc_handler.php"
_FILES = "job_file.php"
_OUTPUTS = "get_output.php"
_NO_OUTPUT = b"ERROR:"
_MOST_TEXT = 300
# Files are not tied to a batch, because a new project lacks the table for that.
_NO_BATCH = ("batch_id", 0)


class Fate(Enum):
    """The result of looking up a job by name on the server."""

    UNKNOWN = "there is none"
    DONE = "it has a result"
    NO_RESULT = "it has none, or none yet"


class Client:
    """Client for the job submission API of an official BOINC server, acting for one account.

    Methods raise the exceptions in `replies`: RequestRejected, ServerAway and BrokenReply.
    Every request except `create_batch` is safe to repeat after a lost reply.
    """

    def __init__(self, web: Web, key: str) -> None:
        self._web = web
        self._key = key
        self.url = web.url

    def root_of(self, task_key: str | None) -> str:
        """Return the prefix that the names of all of a task's jobs share under this account."""
        return root_of(self._key, task_key)

    def ping(self) -> bytes:
        """Ping the server and return the raw reply, which callers can inspect for
        set-up problems.
        """
        data = self._web.post(_JOBS, "<ping>x</ping>")
        replies.read(data, "ping")
        return data

    def create_batch(self, app: str, name: str) -> int:
        """Create a batch and return its ID.

        Calling this twice with the same name creates two batches.
        """
        fields = [("app_name", app), ("batch_name", name), ("expire_time", 0)]
        number = replies.read(self._ask("create_batch", fields), "create_batch").integer_of(
            "batch_id"
        )
        if not number:
            raise BrokenReply("the server created a batch but did not return its ID")
        return number

    def submit(self, app: str, batch: int, jobs: Sequence[Job]) -> None:
        """Submit jobs to a batch. The server accepts only one submission per batch."""
        text = submission(self._key, app, batch, jobs)
        replies.read(self._web.post(_JOBS, text), "submit_batch")

    def batches(self) -> list[BatchInfo]:
        """Return the account's batches that are not retired."""
        return replies.read_batches(self._ask("query_batches"))

    def changes(self, batches: Iterable[str], since: float) -> Changes:
        """Return the states of the jobs in the named batches that changed after the server time
        `since`.
        """
        fields: list[tuple[str, object]] = [("batch_name", name) for name in batches]
        fields.append(("min_mod_time", int(since)))
        return replies.read_changes(self._ask("query_batch2", fields))

    def failures(self, batch: int) -> dict[str, Failure]:
        """Return the failures of a batch's jobs, keyed by job name."""
        fields = [("batch_id", batch), ("get_job_details", 1)]
        return replies.read_failures(self._ask("query_batch", fields))

    def names(self, batch: int) -> list[str]:
        """Return the names of a batch's jobs."""
        return list(self.numbers(batch))

    def copies(self, batch: int, job: str) -> list[str]:
        """Return the server's status text for each copy (BOINC result) of the named job."""
        return self.copies_of(self.numbers(batch)[job])

    def copies_of(self, number: int) -> list[str]:
        """Return the server's status text for each copy (BOINC result) of the job with this ID."""
        return replies.read_copies(self._ask("query_job", [("job_id", number)]))

    def numbers(self, batch: int) -> dict[str, int]:
        """Return the IDs of a batch's jobs, keyed by job name."""
        fields = [("batch_id", batch), ("get_job_details", 0)]
        return replies.read_numbers(self._ask("query_batch", fields))

    def fate(self, job: str) -> Fate:
        """Look up whether the named job exists and has a result.

        This also works for retired batches.
        """
        operation = "query_completed_job"
        try:
            replies.read(self._ask(operation, [("job_name", job)]), operation)
        except Refused as refusal:
            if "no such job" in str(refusal):
                return Fate.UNKNOWN
            raise
        except BrokenReply as problem:
            if b"<completed_job>" not in problem.said:
                raise
            return Fate.NO_RESULT  # the server always fails on a job without a valid result
        return Fate.DONE

    def abort_jobs(self, names: Collection[str]) -> None:
        """Cancel the named jobs.

        The server stops at the first unknown name and rejects the request.
        """
        replies.read(self._ask("abort_jobs", [("job_name", name) for name in names]), "abort_jobs")

    def abort_batch(self, batch: int) -> None:
        """Cancel all jobs in a batch."""
        replies.read(self._ask("abort_batch", [("batch_id", batch)]), "abort_batch")

    def retire_batch(self, batch: int) -> None:
        """Mark a batch as no longer needed. Its outputs remain until the project deletes them."""
        replies.read(self._ask("retire_batch", [("batch_id", batch)]), "retire_batch")

    def discard_batch(self, batch: int) -> None:
        """Retire an unused batch. A rejection is ignored, because a leftover batch is harmless."""
        with suppress(Refused):
            self.retire_batch(batch)

    def has_template(self, app: str) -> bool:
        """Return True if the project defines its own job templates for the app."""
        try:
            replies.read(self._ask("get_templates", [("app_name", app)]), "get_templates")
        except Refused as refusal:
            if "template file missing" in str(refusal):
                return False
            raise
        return True

    def absent(self, names: Sequence[str]) -> list[str]:
        """Return the input file names in `names` that the project does not have."""
        data = self._ask("query_files", [_NO_BATCH, *_physical(names)], page=_FILES)
        return [names[index] for index in replies.read_absent(data) if index < len(names)]

    def upload(self, files: Sequence[tuple[str, bytes]]) -> None:
        """Upload new input files, given as (name, content) pairs."""
        names = [name for name, _ in files]
        text = request("upload_files", self._key, [_NO_BATCH, *_physical(names)])
        replies.read(self._web.post(_FILES, text, files), "upload_files")

    def output(self, job: str) -> bytes:
        """Download the job's canonical output. Raises RequestRejected if there is no output."""
        return self._output(cmd="workunit_file", wu_name=job, auth_str=self._key)

    def output_of_copy(self, job: str, number: int) -> bytes:
        """Download the output of one copy of a job, numbered from 0.

        Raises RequestRejected if there is no output.
        """
        copy = f"{job}_{number}"
        key = hashlib.md5(f"{self._key}{copy}".encode(), usedforsecurity=False).hexdigest()
        return self._output(cmd="result_file", result_name=copy, auth_str=key)

    def _output(self, **query: str) -> bytes:
        data = self._web.get(_OUTPUTS, file_num=0, **query)
        if data.startswith(_NO_OUTPUT):
            raise Refused(data[len(_NO_OUTPUT) :].decode("utf-8", "replace").strip()[:_MOST_TEXT])
        return data

    def close(self) -> None:
        self._web.close()

    def _ask(
        self, operation: str, fields: Iterable[tuple[str, object]] = (), *, page: str = _JOBS
    ) -> bytes:
        return self._web.post(page, request(operation, self._key, fields))


def _physical(names: Iterable[str]) -> list[tuple[str, object]]:
    return [("phys_name", name) for name in names]
