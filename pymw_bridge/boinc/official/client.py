"""Client for the official BOINC server's remote job submission API."""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterable, Sequence
from contextlib import suppress
from enum import Enum

from pymw_bridge.boinc.official import replies
from pymw_bridge.boinc.official.job_names import job_prefix
from pymw_bridge.boinc.official.replies import (
    BatchInfo,
    BrokenReply,
    Changes,
    Failure,
    RequestRejected,
)
from pymw_bridge.boinc.official.requests import Job, request, submission
from pymw_bridge.boinc.official.transport import Transport

__all__ = ["Client", "JobStatus"]

_JOBS = "submit_rpc_handler.php"
_FILES = "job_file.php"
_OUTPUTS = "get_output.php"
_NO_OUTPUT = b"ERROR:"
_MAX_ERROR_LENGTH = 300
# Files are not tied to a batch, because a new project lacks the table for that.
_NO_BATCH = ("batch_id", 0)


class JobStatus(Enum):
    UNKNOWN = "there is none"
    DONE = "it has a result"
    NO_RESULT = "it has none, or none yet"


class Client:
    """Client for the job submission API of an official BOINC server, acting for one account.

    Methods raise the exceptions in `replies`: RequestRejected, ServerAway and BrokenReply.
    Every request except `create_batch` is safe to repeat after a lost reply.
    """

    def __init__(self, transport: Transport, key: str) -> None:
        self._transport = transport
        self._key = key
        self.url = transport.url

    def job_prefix(self, task_key: str | None) -> str:
        """Return the prefix that the names of all of a task's jobs share under this account."""
        return job_prefix(self._key, task_key)

    def ping(self) -> bytes:
        """Return the raw reply to a ping, which callers can inspect for set-up problems."""
        data = self._transport.post(_JOBS, "<ping>x</ping>")
        replies.read(data, "ping")
        return data

    def create_batch(self, app: str, name: str) -> int:
        """Create a batch and return its ID. The same name twice creates two batches."""
        fields = [("app_name", app), ("batch_name", name), ("expire_time", 0)]
        number = replies.read(self._call("create_batch", fields), "create_batch").integer_of(
            "batch_id"
        )
        if not number:
            raise BrokenReply("the server created a batch but did not return its ID")
        return number

    def submit(self, app: str, batch: int, jobs: Sequence[Job]) -> None:
        """Submit jobs to a batch. The server accepts only one submission per batch."""
        text = submission(self._key, app, batch, jobs)
        replies.read(self._transport.post(_JOBS, text), "submit_batch")

    def batches(self) -> list[BatchInfo]:
        """Return the account's batches that are not retired."""
        return replies.read_batches(self._call("query_batches"))

    def changes(self, batches: Iterable[str], since: float) -> Changes:
        """Return the states of the batches' jobs that changed after the server time `since`."""
        fields: list[tuple[str, object]] = [("batch_name", name) for name in batches]
        fields.append(("min_mod_time", int(since)))
        return replies.read_changes(self._call("query_batch2", fields))

    def failures(self, batch: int) -> dict[str, Failure]:
        fields = [("batch_id", batch), ("get_job_details", 1)]
        return replies.read_failures(self._call("query_batch", fields))

    def names(self, batch: int) -> list[str]:
        return list(self.job_ids(batch))

    def copies(self, batch: int, job: str) -> list[str]:
        """Return the server's status text for each copy (BOINC result) of the named job."""
        return self.copies_by_id(self.job_ids(batch)[job])

    def copies_by_id(self, number: int) -> list[str]:
        return replies.read_copies(self._call("query_job", [("job_id", number)]))

    def job_ids(self, batch: int) -> dict[str, int]:
        fields = [("batch_id", batch), ("get_job_details", 0)]
        return replies.read_job_ids(self._call("query_batch", fields))

    def job_status(self, job: str) -> JobStatus:
        """Look up whether the named job exists and has a result, even in a retired batch."""
        operation = "query_completed_job"
        try:
            replies.read(self._call(operation, [("job_name", job)]), operation)
        except RequestRejected as refusal:
            if "no such job" in str(refusal):
                return JobStatus.UNKNOWN
            raise
        except BrokenReply as problem:
            if b"<completed_job>" not in problem.body:
                raise
            # the server's reply always breaks off if the job has no valid result
            return JobStatus.NO_RESULT
        return JobStatus.DONE

    def abort_jobs(self, names: Collection[str]) -> None:
        """Cancel jobs. The server stops at the first unknown name and rejects the request."""
        replies.read(self._call("abort_jobs", [("job_name", name) for name in names]), "abort_jobs")

    def abort_batch(self, batch: int) -> None:
        replies.read(self._call("abort_batch", [("batch_id", batch)]), "abort_batch")

    def retire_batch(self, batch: int) -> None:
        """Mark a batch as no longer needed. Its outputs remain until the project deletes them."""
        replies.read(self._call("retire_batch", [("batch_id", batch)]), "retire_batch")

    def discard_batch(self, batch: int) -> None:
        """Retire an unused batch. A rejection is ignored, because a leftover batch is harmless."""
        with suppress(RequestRejected):
            self.retire_batch(batch)

    def has_template(self, app: str) -> bool:
        """Return True if the project defines its own job templates for the app."""
        try:
            replies.read(self._call("get_templates", [("app_name", app)]), "get_templates")
        except RequestRejected as refusal:
            if "template file missing" in str(refusal):
                return False
            raise
        return True

    def missing_files(self, names: Sequence[str]) -> list[str]:
        """Return the input file names in `names` that the project does not have."""
        data = self._call("query_files", [_NO_BATCH, *_physical(names)], page=_FILES)
        return [names[index] for index in replies.read_absent(data) if index < len(names)]

    def upload(self, files: Sequence[tuple[str, bytes]]) -> None:
        """Upload new input files, given as (name, content) pairs."""
        names = [name for name, _ in files]
        text = request("upload_files", self._key, [_NO_BATCH, *_physical(names)])
        replies.read(self._transport.post(_FILES, text, files), "upload_files")

    def output(self, job: str) -> bytes:
        """Download the job's canonical output. Raises RequestRejected if there is no output."""
        return self._output(cmd="workunit_file", wu_name=job, auth_str=self._key)

    def output_of_copy(self, job: str, number: int) -> bytes:
        """Download the output of a job's copy, numbered from 0, or raise RequestRejected."""
        copy = f"{job}_{number}"
        key = hashlib.md5(f"{self._key}{copy}".encode(), usedforsecurity=False).hexdigest()
        return self._output(cmd="result_file", result_name=copy, auth_str=key)

    def _output(self, **query: str) -> bytes:
        data = self._transport.get(_OUTPUTS, file_num=0, **query)
        if data.startswith(_NO_OUTPUT):
            raise RequestRejected(
                data[len(_NO_OUTPUT) :].decode("utf-8", "replace").strip()[:_MAX_ERROR_LENGTH]
            )
        return data

    def close(self) -> None:
        self._transport.close()

    def _call(
        self, operation: str, fields: Iterable[tuple[str, object]] = (), *, page: str = _JOBS
    ) -> bytes:
        return self._transport.post(page, request(operation, self._key, fields))


def _physical(names: Iterable[str]) -> list[tuple[str, object]]:
    return [("phys_name", name) for name in names]
