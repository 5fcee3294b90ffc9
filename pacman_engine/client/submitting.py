"""Uploading a submission exactly once, and following its check."""

from __future__ import annotations

import secrets
from collections.abc import Callable, Iterator, Mapping
from time import monotonic, sleep
from typing import Any
from urllib.parse import quote

from pacman_engine.client.connection import Connection
from pacman_engine.client.errors import ClientError
from pacman_engine.client.responses import document_of

MAX_ATTEMPTS = 6
"""The number of consecutive transient errors after which a request is given up."""
MAX_TRIAL_SECONDS = 120
_TRIAL_INTERVAL, _TRIAL_REQUEST_TIMEOUT = 2, 10
_MAX_RETRY_AFTER = 60
_FIRST_INTERVAL, _MAX_INTERVAL = 0.5, 4.0
_NOT_STORED = ("quota-reached", "check-running", "invalid-archive", "too-large", "invalid")
"""Errors that the site returns only if it has no submission with the request's idempotency key."""


class Submitter:
    """Uploads one submission to a course and tracks its status.

    `submission` is set once the site has confirmed the upload. Until then, `may_have_arrived` says
    whether the site could have stored it. `timeout` limits the total wait for checks, in seconds.
    `report` receives a line of text whenever there is a delay.
    """

    def __init__(
        self, connection: Connection, course: str, timeout: float, report: Callable[[str], None]
    ) -> None:
        self.submission: dict[str, Any] | None = None
        self.check: dict[str, Any] | None = None
        self.is_repeat = False
        self.may_have_arrived = False
        self._connection = connection
        self._course = f"/courses/{course}"
        self._timeout = timeout
        self._give_up_at = monotonic() + timeout
        self._report = report

    def send(self, filename: str, content: bytes, fields: Mapping[str, str]) -> dict[str, Any]:
        """Upload a file and return the submission. Wait first if another check is running."""
        body, content_type = _multipart(filename, content, fields)
        headers = {"Content-Type": content_type, "Idempotency-Key": secrets.token_hex(16)}
        intervals = self._intervals("Your team's previous submission is still being checked")
        while True:
            try:
                submission: dict[str, Any] = self._retrying(lambda: self._post(body, headers))
                self.submission = submission
                return submission
            except ClientError as error:
                if error.code != "check-running":
                    raise
            self._report("Waiting for the check of your team's previous submission.")
            for interval in intervals:
                sleep(interval)
                latest = self._get(f"{self._course}/my-team")["latest_submission"]
                if not latest or latest["status"] != "checking":
                    break

    def _post(self, body: bytes, headers: Mapping[str, str]) -> dict[str, Any]:
        earlier, self.may_have_arrived = self.may_have_arrived, True
        try:
            response = self._connection.request(
                "POST", f"{self._course}/submissions", body, headers
            )
        except ClientError as error:
            self.may_have_arrived = error.may_have_arrived or (
                earlier and error.code not in _NOT_STORED
            )
            raise
        self.is_repeat = response.status == 200 and not earlier
        submission: dict[str, Any] = document_of(response, self._connection.site_url)
        return submission

    def follow_check(self, submission_id: int) -> Iterator[dict[str, Any]]:
        """Yield the check's report repeatedly until it is finished, then update `submission`."""
        path = f"/submissions/{submission_id}"
        intervals = self._intervals("The check has not finished")
        while True:
            self.check = check = self._get(f"{path}/check")
            yield check
            if check["is_finished"]:
                break
            sleep(next(intervals))
        self.submission = self._get(path)

    def follow_trial(self, submission_id: int) -> Iterator[dict[str, Any]]:
        """Yield the trial matches' report until they end, an agent fails or the wait is over.

        The submission is already accepted, so a failed request is not retried.
        """
        path = f"/submissions/{submission_id}"
        site_url, token = self._connection.site_url, self._connection.token
        connection = Connection(site_url, token, timeout=_TRIAL_REQUEST_TIMEOUT)
        give_up_at = min(self._give_up_at, monotonic() + MAX_TRIAL_SECONDS)
        while self.check and self.awaits_trial and (left := give_up_at - monotonic()) > 0:
            yield self.check["trial"]
            sleep(min(_TRIAL_INTERVAL, left))
            self.check = connection.get(f"{path}/check")
        self.submission = connection.get(path)

    @property
    def awaits_trial(self) -> bool:
        """True if the site measures levels and the trial matches are running without an error."""
        trial = self.check and not self.check["error"] and self.check["trial"]
        return bool(trial and "level" in trial and not (trial["is_finished"] or trial["errors"]))

    def check_again(self, submission: dict[str, Any]) -> None:
        """Requeue an earlier submission whose check hit a server error, instead of uploading."""
        self.submission, self.is_repeat = submission, True
        try:
            self._retrying(
                lambda: self._connection.request("POST", f"/submissions/{submission['id']}/check")
            )
        except ClientError as error:
            if error.code not in ("refused", "check-running"):  # it may have been requeued already
                raise

    def use_late_window(self, submission_id: int, tournament: str) -> None:
        self._choose("PUT", submission_id, tournament)

    def keep_entries(self, submission_id: int) -> None:
        """Stop this submission from replacing the team's current entries in tournaments."""
        for one in self._get(f"/submissions/{submission_id}").get("late_penalties", []):
            if one.get("kept_version") and not one["needs_choice"]:
                self._choose("DELETE", submission_id, one["tournament"]["slug"])

    def _choose(self, method: str, submission_id: int, tournament: str) -> None:
        path = f"/submissions/{submission_id}/late-windows/{quote(tournament, safe='')}"
        self._retrying(lambda: self._connection.request(method, path))

    def _get(self, path: str) -> dict[str, Any]:
        document: dict[str, Any] = self._retrying(lambda: self._connection.get(path))
        return document

    def _retrying(self, call: Callable[[], Any]) -> Any:
        for attempt in range(MAX_ATTEMPTS - 1):
            try:
                return call()
            except ClientError as error:
                wait = error.retry_after or 2**attempt
                is_transient = error.is_transient or error.code == "incomplete-upload"
                if not is_transient or error.code == "quota-reached" or wait > _MAX_RETRY_AFTER:
                    raise
                self._report(f"The request failed ({error.code}). Trying again in {wait} s.")
            sleep(wait)
        return call()

    def _intervals(self, reason: str) -> Iterator[float]:
        """Yield growing pauses between polls. Raise ClientError with `reason` at the timeout."""
        interval = _FIRST_INTERVAL
        while (left := self._give_up_at - monotonic()) > 0:
            yield min(interval, left)
            interval = min(interval * 1.2, _MAX_INTERVAL)
        raise ClientError(
            f"{reason} after {self._timeout:g} s. Try again later, or wait longer with --timeout.",
            "check-timeout",
        )


def _multipart(filename: str, content: bytes, fields: Mapping[str, str]) -> tuple[bytes, str]:
    """Return the body and the content type of a form with one file. Empty fields are left out."""
    boundary = secrets.token_hex(20)
    name = "".join(c if c.isprintable() and c not in '"\\' else "_" for c in filename)
    parts = [
        *((f'name="{key}"', text.encode(errors="replace")) for key, text in fields.items() if text),
        (f'name="file"; filename="{name}"\r\nContent-Type: application/octet-stream', content),
    ]
    body = b"".join(
        f"--{boundary}\r\nContent-Disposition: form-data; {head}\r\n\r\n".encode() + data + b"\r\n"
        for head, data in parts
    )
    return body + f"--{boundary}--\r\n".encode(), f"multipart/form-data; boundary={boundary}"
