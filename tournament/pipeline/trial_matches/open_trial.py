"""An unfinished trial in the master's memory, and all updates of its `Trial` row.

The master holds a lease on the row while any match is in progress, and saves each result at once.
If the master dies, only the running matches are played again.
"""

from __future__ import annotations

import logging
from collections import Counter

from django.utils import timezone

from pacman_engine.runtime.versions import METERED_BACKEND
from pacman_engine.trials.plan import Document, most_matches_left, waiting_matches, with_result
from pymw_bridge.errors import WorkerDied
from pymw_bridge.task import Task
from tournament.core.background import work, work_queue
from tournament.core.failures import blame, outages
from tournament.core.failures.causes import SiteError, cause_of
from tournament.core.files import store
from tournament.core.sandbox_backends import disallowed_reason, request_numpy
from tournament.domain.agents.models import Trial

from .computers import Attempt, Computers
from .order import Usage
from .tasks import MatchTask, backend_of

log = logging.getLogger(__name__)

_ACTIVITY = "playing trial matches"


class OpenTrial:
    """A trial in progress. `attempts` has its submitted matches by seed.

    The methods that write raise `work.LeaseLost` if the row was deleted or taken over.
    """

    def __init__(self, row: Trial) -> None:
        self.row = row
        self.backend = backend_of(row)
        self.is_replaced = False
        self.attempts: dict[str, Attempt] = {}
        self.is_claimed = False
        self._unsaved_seconds = 0.0
        self._failed_in_lab: dict[str, list[Task]] = {}
        self._deaths: Counter[str] = Counter()

    @property
    def waiting(self) -> list[Document]:
        return [] if self.row.is_over else waiting_matches(self.row.report)

    def usage(self) -> Usage:
        finished = len(self.row.report.get("matches", [])) - len(self.waiting)
        parts = sum(one.task.progress for one in self.attempts.values())
        seconds = self._seconds() + sum(one.seconds for one in self.attempts.values())
        left = most_matches_left(self.row.report) - parts
        queued_at = self.row.created_at.timestamp()
        return Usage(seconds, finished + parts, left, finished > 0, self.is_replaced, queued_at)

    def suits_lab(self, match: Document) -> bool:
        return self.backend == METERED_BACKEND and match["seed"] not in self._failed_in_lab

    def start(self, match: Document, computers: Computers, *, in_lab: bool) -> None:
        """Submit a match, unless the trial has to wait or cannot go on."""
        if not self._claim() or match not in self.waiting:
            return
        if disallowed_reason(self.backend):
            work.finish(self.row)
            return
        task = MatchTask.of(self.row, match)
        # After an upgrade, a team would forfeit until the image with numpy has been rebuilt.
        if task.imports_numpy and request_numpy():
            self._back_off("The server is setting up numpy.")
            return
        try:
            self.attempts[match["seed"]] = computers.start(task, in_lab=in_lab)
        except Exception as error:
            if not in_lab or cause_of(error) or isinstance(error, store.Missing):
                raise
            self._keep_from_lab(match["seed"], str(error))

    def withdraw(self, seed: str) -> None:
        """Stop a match so that it restarts later. The trial is still charged for its CPU time."""
        attempt = self.attempts.pop(seed)
        self._unsaved_seconds += attempt.seconds
        attempt.end()

    def withdraw_all(self) -> None:
        for seed in list(self.attempts):
            self.withdraw(seed)

    def collect(self) -> None:
        """Save the matches that have ended, and give up those that a lab machine has lost."""
        for seed, attempt in list(self.attempts.items()):
            if seed not in self.attempts:
                return
            if attempt.is_in_lab and (attempt.task.done() or attempt.is_lost):
                self._collect_from_lab(seed, attempt)
            elif attempt.task.done() and (error := attempt.task.exception()):
                self._handle_failure(seed, error)
            elif attempt.task.done():
                self._save(seed, attempt.task.result())

    def keep_or_release(self) -> None:
        """Renew the trial's lease while it has matches in progress, or else release its row."""
        if not (self.waiting or self.row.is_over) and self._claim():
            work.finish(self.row)
        if not self.is_claimed or self.row.state != work.WorkState.RUNNING:
            self.is_claimed = False
        elif not self.attempts:
            work.postpone(self.row, worker_seconds=self._seconds())
            self.is_claimed, self._unsaved_seconds = False, 0.0
        elif not work.is_lease_valid(self.row.lease_until, work.LEASE) or self._is_lease_old():
            work.renew_lease(self.row)

    def record_error(self, error: Exception) -> None:
        if cause := cause_of(error):
            outages.report(_ACTIVITY, cause, error)
        self.withdraw_all()
        if not (self.is_claimed and self.row.state == work.WorkState.RUNNING):
            outages.report_error(_ACTIVITY, error)
        elif cause:
            work.back_off(self.row, cause.sentence)
        else:
            work_queue.record_error(self.row, error)

    def _claim(self) -> bool:
        if not self.is_claimed and (row := work.claim(Trial, self.row.pk)):
            row.agent = self.row.agent
            self.row, self.is_claimed = row, True
        return self.is_claimed and self.row.state == work.WorkState.RUNNING

    def _is_lease_old(self) -> bool:
        until = self.row.lease_until
        return until is None or until - timezone.now() < work.LEASE * 5 / 6

    def _seconds(self) -> float:
        return self.row.worker_seconds + self._unsaved_seconds

    def _save(self, seed: str, result: Document) -> None:
        attempt = self.attempts[seed]
        report = with_result(self.row.report, attempt.match.stored(result))
        seconds = self._seconds() + float(result["cpu_seconds"])
        write = work.renew_lease if waiting_matches(report) else work.finish
        write(self.row, report=report, level=report.get("level"), worker_seconds=seconds)
        self._unsaved_seconds = 0.0
        self.attempts.pop(seed).end()
        outages.clear(_ACTIVITY)
        blame.lab_machines.accept(*self._failed_in_lab.pop(seed, []), attempt.task)

    def _collect_from_lab(self, seed: str, attempt: Attempt) -> None:
        try:
            result = attempt.task.result(timeout=0)
            attempt.match.check_lab_result(result)
        except Exception as error:
            reason = str(error) or "A trial match made no progress."
            blame.lab_machines.reject(attempt.task, reason)
            self._keep_from_lab(seed, reason, attempt.task)
            self.attempts.pop(seed).end()
        else:
            self._save(seed, result)

    def _keep_from_lab(self, seed: str, reason: str, *failed: Task) -> None:
        log.info(
            "A trial match will run on the server instead of in the lab: %s",
            reason.partition("\n")[0],
        )
        self._failed_in_lab[seed] = list(failed)

    def _handle_failure(self, seed: str, error: Exception) -> None:
        try:
            cause = blame.site_cause(error)
        except blame.StillRunning:
            return
        if cause:
            self.record_error(SiteError(cause))
            return
        self._deaths[seed] += isinstance(error, WorkerDied)
        if isinstance(error, WorkerDied) and self._deaths[seed] < work.MAX_ATTEMPTS:
            log.warning("A trial match was interrupted and will start again: %s", error)
            self.withdraw(seed)
        else:
            self.record_error(error)

    def _back_off(self, reason: str) -> None:
        self.withdraw_all()
        work.back_off(self.row, reason)
