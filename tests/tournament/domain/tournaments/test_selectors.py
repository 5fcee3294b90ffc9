"""Tests for tournament queries: progress, visibility, recent jobs and items needing attention."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.utils import timezone

from tests.tournament.factories import (
    enter_teams,
    finish_job,
    make_played_tournament,
    make_teams,
    make_tournament,
)
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments import master_lease, progress, selectors
from tournament.domain.tournaments.labels import format_duration, format_estimate
from tournament.domain.tournaments.models import Job, Tournament
from tournament.domain.tournaments.states import JobState, TournamentState

pytestmark = [pytest.mark.django_db, pytest.mark.database]


@pytest.fixture
def tournament():
    tournament = make_tournament(state=TournamentState.RUNNING)
    enter_teams(tournament, make_teams(4))
    return tournament


def set_state(job, state, **fields):
    fields.setdefault("lease_until", timezone.now())
    Job.objects.filter(pk=job.pk).update(state=state, **fields)


def test_progress_counts_jobs_including_partly_played_ones(tournament):
    done, running, undecided, cancelled, *_ = tournament.jobs.all()
    finish_job(done)
    set_state(running, JobState.RUNNING, progress=0.5)
    set_state(undecided, JobState.UNDECIDED)
    set_state(cancelled, JobState.CANCELLED)
    found = progress.progress(tournament)
    counts = (found.done, found.running, found.waiting, found.undecided, found.cancelled)
    assert counts == (1, 1, 2, 1, 1)
    assert (found.total, found.matches, found.all_matches) == (5, 3, 15)
    assert found.share == pytest.approx(2.5 / 5)
    assert found.eta.startswith("about ")


def test_there_is_no_progress_without_jobs_and_no_eta_without_results(tournament):
    empty = make_tournament("empty")
    assert progress.progress(empty) == progress.Progress()
    assert progress.progress(tournament).eta == ""


def test_the_live_strip_shows_the_oldest_running_tournament(course, django_assert_max_num_queries):
    assert progress.live_strip(FIRST) is None
    for number, name in enumerate(("first", "second")):
        tournament = make_tournament(name, state=TournamentState.RUNNING)
        tournament.started_at += timedelta(hours=number)
        tournament.save()
        enter_teams(tournament, make_teams(2))
    with django_assert_max_num_queries(4):
        strip = progress.live_strip(course)
    assert (strip.name, strip.done, strip.total) == ("first", 0, 3)


def test_drafts_are_listed_only_on_request():
    make_tournament("a draft")
    make_tournament("a dropped draft", state=TournamentState.CANCELLED)
    make_played_tournament(2, name="played")
    names = [t.name for t in selectors.visible_tournaments(drafts=False, course=FIRST)]
    assert names == ["played"]
    assert selectors.visible_tournaments(drafts=True, course=FIRST).count() == 3


def attention_messages():
    return [need.sentence for need in selectors.course_todos(FIRST)]


def test_an_undecided_job_needs_attention_unless_the_tournament_is_cancelled(tournament):
    master_lease.acquire(interface="multicore", workers=1)
    set_state(tournament.jobs.first(), JobState.UNDECIDED)
    assert attention_messages() == ["Spring cup: 1 pairing needs your decision."]
    set_state(tournament.jobs.last(), JobState.UNDECIDED)
    Tournament.objects.update(state=TournamentState.FINISHED)
    assert attention_messages() == ["Spring cup: 2 pairings need your decision."]
    Tournament.objects.update(state=TournamentState.CANCELLED)
    assert attention_messages() == []


def test_attention_items_take_a_fixed_number_of_queries(django_assert_num_queries):
    for number in range(5):
        tournament = make_tournament(f"cup {number}", state=TournamentState.RUNNING)
        job = enter_teams(tournament, make_teams(3))[0]
        set_state(job, JobState.UNDECIDED)
    with django_assert_num_queries(2):
        assert len(selectors.course_todos(FIRST)) == 5


def test_recent_jobs_are_the_finished_ones_newest_first(tournament):
    jobs = list(tournament.jobs.all())
    team = jobs[0].first.team
    mine = [job for job in jobs if team in (job.first.team, job.second.team)]
    for job in mine[:2]:
        finish_job(job)
    assert selectors.recent_jobs(team) == [mine[1], mine[0]]
    assert selectors.recent_jobs(team, limit=1) == [mine[1]]


@pytest.mark.parametrize(
    ("seconds", "words"),
    [
        (0.2, "1 s"),
        (89, "89 s"),
        (360, "6 min"),
        (5340, "89 min"),
        (5400, "1 h 30 min"),
        (7260, "2 h"),
        (7800, "2 h 10 min"),
        (86400, "24 h"),
    ],
)
def test_durations_are_formatted_in_a_suitable_unit(seconds, words):
    assert format_duration(seconds) == words


def test_a_missing_estimate_is_formatted_as_an_empty_string():
    assert format_estimate(None) == ""
