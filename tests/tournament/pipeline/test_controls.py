"""Tests for the instructor's tournament controls, such as pause, cancel, requeue and annul."""

from __future__ import annotations

import pytest

from tests.tournament.factories import (
    add_gifs,
    enter_teams,
    finish_job,
    make_teams,
    make_tournament,
)
from tests.tournament.pipeline.real_tournament import started_tournament
from tournament.domain.tournaments.models import Fault, Job, Match
from tournament.domain.tournaments.states import EntryState, JobState, JobWinner, TournamentState
from tournament.domain.tournaments.transitions import IllegalTransition
from tournament.pipeline import controls, entry_controls, job_controls
from tournament.pipeline.dispatch import claims
from tournament.results.exports.tables import jobs_rows
from tournament.results.replays.models import Gif
from tournament.results.standings.selectors import standings

pytestmark = pytest.mark.django_db


@pytest.fixture
def tournament():
    tournament = make_tournament(state=TournamentState.RUNNING)
    enter_teams(tournament, make_teams(3))
    return tournament


def states(tournament):
    return [job.state for job in tournament.jobs.order_by("pk")]


def last_event(tournament):
    return tournament.events.first()


def test_a_paused_tournament_starts_no_job_and_a_resumed_one_does(tournament, ada):
    controls.pause(tournament=tournament, actor=ada)
    assert claims.claim_jobs(owner="me", limit=9) == []
    controls.resume(tournament=tournament, actor=ada)
    assert len(claims.claim_jobs(owner="me", limit=9)) == 3


def test_only_a_paused_tournament_can_be_resumed(tournament, ada):
    with pytest.raises(IllegalTransition):
        controls.resume(tournament=tournament, actor=ada)


def test_cancelling_drops_open_jobs_and_keeps_finished_ones(tournament, ada):
    first, second, _ = tournament.jobs.all()
    finish_job(first)
    claims.claim_jobs(owner="me", limit=1)
    controls.cancel(tournament=tournament, actor=ada)
    assert states(tournament) == [JobState.DONE, JobState.CANCELLED, JobState.CANCELLED]
    tournament.refresh_from_db()
    assert tournament.has_ended
    second.refresh_from_db()
    assert (second.owner, second.lease_until) == ("", None)


@pytest.mark.parametrize("act", [controls.pause, controls.resume, controls.cancel])
def test_a_cancelled_tournament_rejects_further_actions(act, tournament, ada):
    controls.cancel(tournament=tournament, actor=ada)
    with pytest.raises(IllegalTransition):
        act(tournament=tournament, actor=ada)
    with pytest.raises(IllegalTransition):
        job_controls.requeue(job=tournament.jobs.first(), actor=ada)


def test_requeueing_a_job_deletes_its_matches_faults_and_gif(tournament, ada):
    job = finish_job(tournament.jobs.first(), faults=["crash"])
    add_gifs(tournament)
    job_controls.requeue(job=job, actor=ada)
    job.refresh_from_db()
    assert (job.state, job.outcome, job.representative) == (JobState.WAITING, "", None)
    assert not Match.objects.exists()
    assert not Fault.objects.exists()
    assert not Gif.objects.exists()
    assert all(line.tally.jobs == 0 for line in standings(tournament))


def test_requeueing_a_job_reopens_a_finished_tournament(tournament, ada):
    for job in tournament.jobs.all():
        finish_job(job)
    assert controls.finish_if_complete(tournament=tournament)
    job_controls.requeue(job=tournament.jobs.first(), actor=ada)
    tournament.refresh_from_db()
    assert (tournament.state, tournament.finished_at) == (TournamentState.RUNNING, None)


def test_an_undecided_job_can_be_annulled(tournament, ada):
    job = tournament.jobs.first()
    Job.objects.filter(pk=job.pk).update(state=JobState.UNDECIDED)
    job_controls.annul_job(job=job, actor=ada)
    job.refresh_from_db()
    assert job.state == JobState.CANCELLED


def test_only_an_ended_job_can_be_annulled_and_only_an_annulled_job_restored(tournament, ada):
    with pytest.raises(IllegalTransition):
        job_controls.annul_job(job=tournament.jobs.first(), actor=ada)
    with pytest.raises(IllegalTransition):
        job_controls.restore_job(job=finish_job(tournament.jobs.first()), actor=ada)


def test_a_finished_job_can_be_annulled_with_a_reason_and_restored(tournament, client_of, ada, bob):
    jobs = [finish_job(job, faults=["crash"]) for job in tournament.jobs.all()]
    controls.finish_if_complete(tournament=tournament)
    before = standings(tournament)
    job, browser = jobs[0], client_of(ada)
    assert "Enter a reason" in browser.post(f"/jobs/{job.pk}/drop/", follow=True).text
    assert standings(tournament) == before
    browser.post(f"/jobs/{job.pk}/drop/", {"reason": "The board had a hole."})
    assert sum(line.tally.jobs for line in standings(tournament)) == 4
    assert sum(line.faults for line in standings(tournament)) == 2
    assert "does not count: The board had a hole." in browser.get(job.get_absolute_url()).text
    page = client_of(bob).get(job.get_absolute_url()).text
    assert "annulled and does not count" in page
    assert f"/jobs/{job.pk}/count/" not in page
    assert "not counted" in client_of(bob).get(f"{tournament.get_absolute_url()}cross-table/").text
    row = next(row for row in jobs_rows(tournament, for_staff=True) if row["job"] == job.pk)
    assert (row["counts"], row["reason"], row["state"]) == (False, "The board had a hole.", "done")
    assert "The board had a hole." in last_event(tournament).sentence
    assert f"/jobs/{job.pk}/count/" in browser.get(job.get_absolute_url()).text
    browser.post(f"/jobs/{job.pk}/count/")
    assert standings(tournament) == before
    assert last_event(tournament).action == "count"


def test_a_job_is_requeued_with_the_same_seeds_or_new_ones(client_of, ada):
    cup = started_tournament(make_teams(2))
    job = finish_job(cup.jobs.get())
    spec = job.spec
    job_controls.annul_job(job=job, actor=ada, reason="a power cut")
    job_controls.requeue(job=job, actor=None, why="Its replays are lost.")
    job.refresh_from_db()
    assert (job.spec, job.annulled) == (spec, "a power cut")
    finish_job(job)
    client_of(ada).post(f"/jobs/{job.pk}/requeue/", {"seeds": "new"})
    job.refresh_from_db()
    assert (job.state, job.annulled) == (JobState.WAITING, "")
    for old, new in zip(spec["matches"], job.spec["matches"], strict=True):
        assert new["seed"] != old["seed"]
        assert {**new, "seed": 0, "starter": 0} == {**old, "seed": 0, "starter": 0}


@pytest.mark.parametrize("state", [EntryState.WITHDRAWN, EntryState.DISQUALIFIED])
def test_the_jobs_of_a_removed_team_count_for_neither_side(tournament, ada, state):
    for job in tournament.jobs.all():
        finish_job(job, JobWinner.DRAW)
    entry = tournament.entries.first()
    entry_controls.remove_entry(entry=entry, state=state, reason="copied", actor=ada)
    lines = standings(tournament)
    assert [line.tally.jobs for line in lines] == [1, 1, 0]
    assert (lines[-1].entry, lines[-1].entry.reason) == (entry, "copied")
    assert "copied" in last_event(tournament).sentence


def test_removing_a_team_cancels_its_open_jobs_and_reinstating_requeues_them(tournament, ada):
    entry = tournament.entries.first()
    entry_controls.remove_entry(entry=entry, state=EntryState.WITHDRAWN, reason="", actor=ada)
    assert sorted(states(tournament)) == ["cancelled", "cancelled", "waiting"]
    entry_controls.reinstate(entry=entry, actor=ada)
    assert states(tournament) == ["waiting"] * 3


def test_a_reinstated_team_does_not_play_a_team_that_is_still_removed(tournament, ada):
    first, second, _ = tournament.entries.all()
    for entry in (first, second):
        entry_controls.remove_entry(entry=entry, state=EntryState.WITHDRAWN, reason="", actor=ada)
    entry_controls.reinstate(entry=first, actor=ada)
    assert sorted(states(tournament)) == ["cancelled", "cancelled", "waiting"]


def test_a_tournament_finishes_once_when_its_last_job_is_final(tournament):
    jobs = list(tournament.jobs.all())
    for job in jobs[:2]:
        finish_job(job)
    assert not controls.finish_if_complete(tournament=tournament)
    Job.objects.filter(pk=jobs[2].pk).update(state=JobState.UNDECIDED)
    assert controls.finish_if_complete(tournament=tournament)
    assert not controls.finish_if_complete(tournament=tournament)
    assert [event.action for event in tournament.events.all()] == ["finish"]
    assert "1 pairing" in last_event(tournament).sentence


def test_every_action_is_logged_with_its_actor(tournament, ada):
    entry = tournament.entries.last()
    controls.pause(tournament=tournament, actor=ada)
    controls.resume(tournament=tournament, actor=ada)
    entry_controls.remove_entry(entry=entry, state=EntryState.WITHDRAWN, reason="", actor=ada)
    entry_controls.reinstate(entry=entry, actor=ada)
    job_controls.requeue(job=finish_job(tournament.jobs.first()), actor=ada)
    controls.cancel(tournament=tournament, actor=ada)
    actions = [event.action for event in tournament.events.all()]
    assert actions == ["cancel", "requeue", "reinstate", "withdrawn", "resume", "pause"]
    assert {event.actor for event in tournament.events.all()} == {ada}
