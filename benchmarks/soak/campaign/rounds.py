"""One failure from its beginning until the site has recovered, as seen from outside."""

from __future__ import annotations

import re
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from random import Random

import requests
from django.db import DatabaseError, InterfaceError, connection

from .course import TIMEOUT, Course
from .failures import Failure, Trouble
from .installation import METRICS_TOKEN, Installation

MAX_STATUS_SECONDS, MAX_RESUME_SECONDS, MAX_LOG_LINES = 60, 120, 30
_GIVE_UP_SECONDS = 120  # beyond the target
_ROUTINE = re.compile(r"background\.work: Task .* finished|Unprocessable Content: /my-team/upload/")
"""Lines about the course's own activity: finished tasks, and uploads that came too soon."""
_BLAMED = re.compile(
    r"(lab-\d) is failing[^:]*: "
    r"(?!A temporary folder was removed|FileNotFoundError[^/]*\S*/\1/tmp/)"
)
"""A lab machine in the status, unless it lost a task when its own `/tmp` was cleaned."""


@dataclass
class Round:
    """`status` and `resume` are in seconds. `problems` has every expectation that was not met."""

    name: str
    lasted: float = 0.0
    status: float | None = None
    resume: float = 0.0
    log_lines: int = 0
    has_recovered: bool = True
    problems: list[str] = field(default_factory=list)

    def expect(self, is_met: object, problem: str) -> None:
        if not is_met and problem not in self.problems:
            self.problems.append(problem)


def wait_until(condition: Callable[[], object], seconds: float) -> bool:
    """A condition that meets an outage counts as false."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        try:
            if condition():
                return True
        except DatabaseError, InterfaceError, requests.ConnectionError:
            connection.close()
        time.sleep(1)
    return False


class Observer:
    def __init__(self, installation: Installation, course: Course, slowdown: float) -> None:
        self._on, self._course = installation, course
        self._max_status = slowdown * MAX_STATUS_SECONDS
        self._max_resume = slowdown * MAX_RESUME_SECONDS
        self._has_rested: set[str] = set()
        self._monitor = requests.Session()
        self._monitor.trust_env = False
        self._monitor.headers.update(
            {"Authorization": f"Bearer {METRICS_TOKEN}", "Connection": "close"}
        )

    def run(self, name: str, failure: Failure, random: Random, seconds: float) -> Round:
        """Let the failure last for `seconds`, and until the status has shown it."""
        course, found = self._course, Round(name)
        course.keep_playing()
        course.upload()
        time.sleep(random.uniform(0, 3))  # so that the failure meets the work at any stage
        charged, logged = course.failed_attempts(), len(self._on.site.log())
        with failure(self._on, random) as trouble:
            self._endure(trouble, found, seconds)
        self._recover(found)
        lines = self._on.site.log()[logged:].splitlines()
        found.log_lines = sum(not _ROUTINE.search(line) for line in lines)
        found.expect(found.log_lines <= MAX_LOG_LINES, f"{found.log_lines} lines were logged")
        found.expect(not any("Traceback" in line for line in lines), "A traceback was logged")
        is_spared = course.failed_attempts() == charged or not trouble.spares_jobs
        found.expect(is_spared, "A pairing was charged with a failure")
        return found

    def await_first_job(self, seconds: float) -> None:
        """A new BOINC project first compresses the runtime image, which no failure has caused."""
        assert wait_until(self._plays_on(), seconds), self._on.site.log()

    def _plays_on(self) -> Callable[[], bool]:
        """Return a condition that is true once a job has finished after its first evaluation."""
        played: list[int] = []

        def has_played() -> bool:
            played.append(self._course.played())
            self._course.keep_playing()
            return played[-1] > played[0]

        return has_played

    def _endure(self, trouble: Trouble, found: Round, seconds: float) -> None:
        course, began = self._course, time.monotonic()
        self._has_rested.add(trouble.rests)
        is_release_scheduled = False

        def is_over() -> bool:
            nonlocal is_release_scheduled
            found.lasted = time.monotonic() - began
            trouble.tend()
            with suppress(DatabaseError, InterfaceError):
                if not trouble.blocks_writes:
                    course.keep_playing()
            connection.close_if_unusable_or_obsolete()
            try:
                self._watch(trouble, found)
            except requests.ConnectionError:
                found.expect(trouble.has_no_web, "The web server refused a connection")
            is_shown = found.status is not None or not trouble.status
            if not trouble.master_works or found.lasted < seconds or not is_shown:
                return found.lasted >= seconds and is_shown
            if not is_release_scheduled:
                course.schedule_release()
                is_release_scheduled = True
            return not course.has_due_release()

        if not wait_until(is_over, max(seconds, self._max_status) + 20):
            found.expect(not is_release_scheduled, "A timed release did not happen")
        if trouble.status:
            is_in_time = found.status is not None and found.status <= self._max_status
            found.expect(is_in_time, f"The status did not show {trouble.status!r} in time")

    def _watch(self, trouble: Trouble, found: Round) -> None:
        status = self._monitor.get(f"{self._on.site.url}/readyz", timeout=TIMEOUT)
        if trouble.status and found.status is None and re.search(trouble.status, status.text):
            found.status = found.lasted
        if trouble.master_works:
            found.expect(status.json()["checks"]["master"] != "failed", "The master was reported")
        blamed = set(_BLAMED.findall(status.text)) - self._has_rested
        found.expect(not blamed, f"A healthy machine was reported: {blamed}")
        answers = [self._course.visit()]
        if found.status is not None if trouble.blocks_writes else round(found.lasted) % 5 == 0:
            answers.append(self._course.upload())
        for answer in answers:
            is_right = answer.status_code < 500 or "Retry-After" in answer.headers
            found.expect(is_right, f"{answer.url} answered {answer.status_code}")

    def _recover(self, found: Round) -> None:
        """Play has resumed when a job and a new upload's check have finished, and all is ready."""
        course, ended = self._course, time.monotonic()
        steps = {
            "a job was played": self._plays_on(),
            "an upload was stored": lambda: course.upload().status_code == 201,
            "the upload was checked": lambda: not course.is_checking(),
            "the site was ready": self._is_ready,
        }
        for what, condition in steps.items():
            left = max(2.0, ended + self._max_resume + _GIVE_UP_SECONDS - time.monotonic())
            if not wait_until(condition, left):
                found.has_recovered = False
                found.problems.append(f"A person would have to act before {what}")
                wait_until(lambda: self._note_state(found), 10)
                break
        found.resume = time.monotonic() - ended
        found.expect(found.resume <= self._max_resume, f"Play resumed after {found.resume:.0f} s")

    def _note_state(self, found: Round) -> bool:
        """The database is in memory, so `--keep` cannot keep it."""
        status = self._monitor.get(f"{self._on.site.url}/readyz", timeout=TIMEOUT)
        found.problems += [f"/readyz: {status.text}", *self._course.open_work()]
        return True

    def _is_ready(self) -> bool:
        return self._monitor.get(f"{self._on.site.url}/readyz", timeout=TIMEOUT).ok
