"""A client of an official server's web requests: one method for each operation."""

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
# A new project has no table for files that belong to a batch.
_NO_BATCH = ("batch_id", 0)


class Fate(Enum):
    """What became of a job of a certain name."""

    UNKNOWN = "there is none"
    DONE = "it has a result"
    NO_RESULT = "it has none, or none yet"


class Client:
    """Speaks for one account. Raises Refused, ServerAway, BrokenReply (see `replies`).

    Everything but `create_batch` may be sent again after a reply was lost.
    """

    def __init__(self, web: Web, key: str) -> None:
        self._web = web
        self._key = key
        self.url = web.url

    def root_of(self, task_key: str | None) -> str:
        """What the names of all jobs for a task begin with, for this account."""
        return root_of(self._key, task_key)

    def ping(self) -> bytes:
        """The reply as it came; whether there is a server, and how it is set up."""
        data = self._web.post(_JOBS, "<ping>x</ping>")
        replies.read(data, "ping")
        return data

    def create_batch(self, app: str, name: str) -> int:
        """Make a batch; its number. Twice the same name makes two."""
        fields = [("app_name", app), ("batch_name", name), ("expire_time", 0)]
        number = replies.read(self._ask("create_batch", fields), "create_batch").integer_of(
            "batch_id"
        )
        if not number:
            raise BrokenReply("the server created a batch but did not return its ID")
        return number

    def submit(self, app: str, batch: int, jobs: Sequence[Job]) -> None:
        """Put jobs into a batch, which takes some only once."""
        text = submission(self._key, app, batch, jobs)
        replies.read(self._web.post(_JOBS, text), "submit_batch")

    def batches(self) -> list[BatchInfo]:
        """The account's batches that are not retired."""
        return replies.read_batches(self._ask("query_batches"))

    def changes(self, batches: Iterable[str], since: float) -> Changes:
        """The jobs of batches (by name) that changed after a moment of the server's time."""
        fields: list[tuple[str, object]] = [("batch_name", name) for name in batches]
        fields.append(("min_mod_time", int(since)))
        return replies.read_changes(self._ask("query_batch2", fields))

    def failures(self, batch: int) -> dict[str, Failure]:
        """By name, the failed jobs of a batch."""
        fields = [("batch_id", batch), ("get_job_details", 1)]
        return replies.read_failures(self._ask("query_batch", fields))

    def names(self, batch: int) -> list[str]:
        """The names of a batch's jobs."""
        return list(self.numbers(batch))

    def copies(self, batch: int, job: str) -> list[str]:
        """In words of the server, how each copy of a job is."""
        return self.copies_of(self.numbers(batch)[job])

    def copies_of(self, number: int) -> list[str]:
        """The same for a job by its number."""
        return replies.read_copies(self._ask("query_job", [("job_id", number)]))

    def numbers(self, batch: int) -> dict[str, int]:
        """By name, the numbers of a batch's jobs."""
        fields = [("batch_id", batch), ("get_job_details", 0)]
        return replies.read_numbers(self._ask("query_batch", fields))

    def fate(self, job: str) -> Fate:
        """What became of a job, also if its batch is retired."""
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
            return Fate.NO_RESULT  # the server always fails on a job that has no good result
        return Fate.DONE

    def abort_jobs(self, names: Collection[str]) -> None:
        """Cancel jobs; at the first that does not exist the server stops, and refuses."""
        replies.read(self._ask("abort_jobs", [("job_name", name) for name in names]), "abort_jobs")

    def abort_batch(self, batch: int) -> None:
        """Cancel all jobs of a batch."""
        replies.read(self._ask("abort_batch", [("batch_id", batch)]), "abort_batch")

    def retire_batch(self, batch: int) -> None:
        """Say that nobody will ask for a batch any more; outputs stay as long as the project
        keeps them."""
        replies.read(self._ask("retire_batch", [("batch_id", batch)]), "retire_batch")

    def discard_batch(self, batch: int) -> None:
        """Leave no empty batch behind; it does no harm if the project keeps it."""
        with suppress(Refused):
            self.retire_batch(batch)

    def has_template(self, app: str) -> bool:
        """Whether the project has templates of its own for the jobs of an app."""
        try:
            replies.read(self._ask("get_templates", [("app_name", app)]), "get_templates")
        except Refused as refusal:
            if "template file missing" in str(refusal):
                return False
            raise
        return True

    def absent(self, names: Sequence[str]) -> list[str]:
        """Those of these input files that the project does not have."""
        data = self._ask("query_files", [_NO_BATCH, *_physical(names)], page=_FILES)
        return [names[index] for index in replies.read_absent(data) if index < len(names)]

    def upload(self, files: Sequence[tuple[str, bytes]]) -> None:
        """Give the project input files (name, content) that it does not have."""
        names = [name for name, _ in files]
        text = request("upload_files", self._key, [_NO_BATCH, *_physical(names)])
        replies.read(self._web.post(_FILES, text, files), "upload_files")

    def output(self, job: str) -> bytes:
        """The output that counts of a job; Refused if there is none."""
        return self._output(cmd="workunit_file", wu_name=job, auth_str=self._key)

    def output_of_copy(self, job: str, number: int) -> bytes:
        """The output of a copy of a job, of which the first is 0; Refused if there is none."""
        copy = f"{job}_{number}"
        key = hashlib.md5(f"{self._key}{copy}".encode(), usedforsecurity=False).hexdigest()
        return self._output(cmd="result_file", result_name=copy, auth_str=key)

    def _output(self, **query: str) -> bytes:
        data = self._web.get(_OUTPUTS, file_num=0, **query)
        if data.startswith(_NO_OUTPUT):
            raise Refused(data[len(_NO_OUTPUT) :].decode("utf-8", "replace").strip()[:_MOST_TEXT])
        return data

    def close(self) -> None:
        """Close the connections."""
        self._web.close()

    def _ask(
        self, operation: str, fields: Iterable[tuple[str, object]] = (), *, page: str = _JOBS
    ) -> bytes:
        return self._web.post(page, request(operation, self._key, fields))


def _physical(names: Iterable[str]) -> list[tuple[str, object]]:
    return [("phys_name", name) for name in names]
