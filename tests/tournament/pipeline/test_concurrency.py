"""Tests that an instructor's action and a concurrent write by the master both succeed."""

from __future__ import annotations

import threading

import pytest

from tests.timeouts import LONG_TIMEOUT
from tests.tournament.factories import enter_teams, make_teams, make_tournament
from tests.tournament.pipeline.job_results import made_up_result
from tests.tournament.threads import BLOCKED_AFTER, run_concurrently
from tournament.domain.tournaments.models import Job
from tournament.domain.tournaments.states import EntryState, JobState, TournamentState
from tournament.pipeline import controls, entry_controls
from tournament.pipeline.dispatch import claims, result_storage

pytestmark = [pytest.mark.usefixtures("database_file"), pytest.mark.database]


def test_a_team_can_be_removed_while_a_rerun_job_is_being_stored(ada, monkeypatch):
    enter_teams(make_tournament(state=TournamentState.RUNNING), make_teams(3))
    Job.objects.update(former={"outcome": "draw", "wins": [1, 1], "score": 0, "evidence": []})
    job, *_ = claims.claim_jobs(owner="master", limit=1)
    written, locks = threading.Event(), threading.Event()
    compared, refuse = result_storage.describe_change, controls.reject_if_cancelled

    def slowly(job):
        written.set()
        locks.wait(BLOCKED_AFTER)
        return compared(job)

    def announced(tournament):
        locks.set()
        refuse(tournament)

    def write() -> None:
        claim = result_storage.Claim.of(job)
        assert result_storage.assimilate(claim=claim, result=made_up_result(job), seconds=1.0)

    def take_out() -> None:
        written.wait(LONG_TIMEOUT)
        entry_controls.remove_entry(
            entry=job.first, state=EntryState.WITHDRAWN, reason="", actor=ada
        )

    monkeypatch.setattr(result_storage, "describe_change", slowly)
    monkeypatch.setattr(entry_controls, "reject_if_cancelled", announced)
    run_concurrently(write, take_out)
    job.refresh_from_db()
    assert (job.state, job.first.state) == (JobState.DONE, EntryState.WITHDRAWN)
    assert {event.action for event in job.tournament.events.all()} == {"replayed", "withdrawn"}
