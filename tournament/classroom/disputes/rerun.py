"""Re-running disputed matches in the master process.

A re-run executes both teams' agents again, and is never sent to a volunteer's computer.
"""

from __future__ import annotations

import copy
import json
import logging
import secrets
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from django.core.exceptions import ObjectDoesNotExist
from django.db import transaction
from django.utils import timezone

from pacman_engine.match.replay import Replay
from pacman_engine.match.rerun import first_difference, fuel_note
from pacman_engine.runtime.pinned import with_own_fuel_table
from pacman_engine.runtime.versions import METERED_BACKEND
from tournament.core.background import work, work_queue
from tournament.core.failures import blame
from tournament.core.failures.causes import SiteError
from tournament.core.files import store
from tournament.core.plurals import counted
from tournament.domain.tournaments.models import Match
from tournament.pipeline.blockers import blocking_reason
from tournament.pipeline.dispatch.job_tasks import PymwMaster, PymwTask, submit
from tournament.results.notices.services import Notification, notify_teams

from .models import MAX_TEXT, Contest

log = logging.getLogger(__name__)


@dataclass(frozen=True)
class _Rerun:
    contest: Contest
    match: Match
    original_replay: Any  # None if the replay has been pruned
    task: PymwTask


class DisputeRunner:
    """The part of the master's main loop that re-runs disputed matches.

    Only one dispute is handled at a time, so that tournaments continue to make progress.
    """

    activity = "re-running disputed matches"

    def __init__(self, pymw: PymwMaster) -> None:
        self._pymw = pymw
        self._rerun: _Rerun | None = None

    def step(self) -> bool:
        rerun = self._rerun
        try:
            if rerun is None:
                return self._start_next()
            if rerun.task.done():
                _record_outcome(rerun)
                self._rerun = None
            elif _lease_half_expired(rerun):
                work.renew_lease(rerun.contest)
        except work.LeaseLost:
            self._rerun = None
        except blame.StillRunning:
            pass
        return True

    def _start_next(self) -> bool:
        unfinished = (work.WorkState.QUEUED, work.WorkState.RUNNING)
        keys = Contest.objects.filter(state__in=unfinished).values_list("pk", flat=True)
        if keys and work.is_backing_off(Contest):
            return True
        contest = next(filter(None, (work.claim(Contest, key) for key in keys)), None)
        if contest is None:
            return False
        try:
            self._start(contest)
        except ObjectDoesNotExist:  # the tournament has just been deleted
            pass
        except Exception as error:
            work_queue.record_error(contest, error)
        return True

    def _start(self, contest: Contest) -> None:
        job = contest.job
        match = job.matches.filter(evidence_digest=contest.evidence_digest).first()
        spec = _rerun_spec(job.spec, contest)
        problem = (
            blocking_reason(spec)
            if match
            else (
                "The pairing was requeued after this re-run was requested, so the match no longer"
                " exists."
            )
        )
        if match and not problem:
            with suppress(store.Missing):
                is_pruned = bool(match.pruned_replay_digest)
                original = None if is_pruned else json.loads(store.get(match.replay_sha256))
                task = submit(self._pymw, spec, f"{spec['job']}#{secrets.token_hex(4)}")
                self._rerun = _Rerun(contest, match, original, task)
                return
        work.fail(
            contest,
            problem or "A file that the match needs is missing from the server.",
            permanent=True,
        )


def _rerun_spec(spec: dict[str, Any], contest: Contest) -> dict[str, Any]:
    # Volunteer hosts only receive tasks named after a job, so use a different name.
    spec = {**spec, "job": f"contest {contest.pk}"}
    if "runtime" in spec:  # An older format has none, and `blocking_reason` rejects it.
        spec["runtime"] = with_own_fuel_table(spec["runtime"])
    return spec


def _lease_half_expired(rerun: _Rerun) -> bool:
    until = rerun.contest.lease_until
    return until is None or until - timezone.now() < work.LEASE / 2


def _difference(rerun: _Rerun, played: Replay) -> str | None:
    if rerun.original_replay is not None:
        return first_difference(rerun.original_replay, played)
    if played["evidence"]["evidence_digest"] == rerun.match.evidence_digest:
        return None
    if fuel_note(rerun.contest.job.spec["runtime"]) and played["digest"] == rerun.match.digest:
        return None
    return "The original replay has expired, so the first different move is not known."


def _record_outcome(rerun: _Rerun) -> None:
    # A copy, because this is called again if the transaction below is rolled back.
    contest, match, job = copy.copy(rerun.contest), rerun.match, rerun.contest.job
    try:
        played = rerun.task.result()["matches"][match.number - 1]["replay"]
        difference = _difference(rerun, played)
    except Exception as error:
        if cause := blame.site_cause(error):
            work_queue.record_error(contest, SiteError(cause))
            return
        log.warning("Could not re-run the match for the %s", contest, exc_info=error)
        work.fail(contest, "A server error occurred.")
        return
    end = "error" if played["faults"] else "score"
    answer = (
        f"The re-run was identical to the original, with the same {counted(match.moves, 'move')}"
        f" and the same {end}."
    )
    if difference:
        answer = f"The re-run differed from the original match. {difference}"
        if job.spec["backend"] != METERED_BACKEND:
            answer += " This can happen when agents run outside the sandbox."
    answer = f"{answer} {fuel_note(job.spec['runtime'])}".rstrip()
    with transaction.atomic():
        work.finish(contest, answer=answer[:MAX_TEXT], is_same=not difference)
        if contest.team_id:
            notification = Notification(f"contest-{contest.pk}", job.tournament.name, answer,
                        f"matches/{match.pk}/", "View match", job.tournament_id,
                        job.finished_at)  # fmt: skip
            notify_teams(job.tournament.course_id, {contest.team_id: notification})
