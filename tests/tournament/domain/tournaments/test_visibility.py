"""Tests for the rule for hidden results, and that its filters agree with its predicates."""

import random
from datetime import UTC, datetime, timedelta
from itertools import product

import pytest
from django.utils import timezone

from tests.tournament import factories
from tournament.domain.tournaments import visibility
from tournament.domain.tournaments.models import Fault, Job, Match, Tournament
from tournament.domain.tournaments.states import STARTED_STATES
from tournament.domain.tournaments.visibility import Visibility

START, MIDDLE, FINISH, NOW = (datetime(2026, 3, day, tzinfo=UTC) for day in (1, 2, 3, 4))
TICK = timedelta(microseconds=1)
STAGES = {
    "draft": ("draft", None, None),
    "running": ("running", START, None),
    "paused": ("paused", START, None),
    "finished": ("finished", START, FINISH),
    "cancelled": ("cancelled", START, FINISH),
    "cancelled draft": ("cancelled", None, FINISH),
}


def of(stage, until, *, staff=False):
    return Visibility(until, *STAGES[stage], NOW, staff)


def around(*moments):
    return [None, *(moment + step * TICK for moment in moments for step in (-1, 0, 1))]


@pytest.mark.parametrize(
    ("stage", "until", "status"),
    [
        ("finished", None, "public"),
        ("finished", START - TICK, "hidden"),
        ("finished", START, "frozen"),
        ("finished", FINISH - TICK, "frozen"),
        ("finished", FINISH, "public"),
        ("finished", FINISH + TICK, "public"),
        ("running", NOW - TICK, "frozen"),
        ("running", NOW, "public"),
        ("draft", NOW - TICK, "hidden"),
        ("draft", NOW, "public"),
    ],
)
def test_what_the_public_and_the_staff_see(stage, until, status):
    public, staff = of(stage, until), of(stage, until, staff=True)
    for one in (public, staff):
        assert one.status == status
        assert (one.withholds, one.is_hidden) == (status != "public", status == "hidden")
        assert one.is_restricted == bool(until)
        assert one.frozen_at == (None if status == "hidden" else until)
    assert public.cutoff == (None if status == "public" else until)
    assert public.shows_nothing == (status == "hidden")
    assert (staff.cutoff, staff.shows_nothing) == (None, False)


def test_a_result_at_the_time_of_the_freeze_is_the_last_public_one():
    shown = filter(of("running", MIDDLE).shows, around(MIDDLE))
    assert list(shown) == [MIDDLE - TICK, MIDDLE]


@pytest.mark.parametrize(
    ("stage", "until", "new", "expected"),
    [
        ("finished", START - TICK, None, True),
        ("finished", START - TICK, START, True),
        ("finished", START - 2 * TICK, START - TICK, False),
        ("running", MIDDLE, MIDDLE + TICK, True),
        ("running", MIDDLE, MIDDLE, False),
        ("finished", FINISH, None, False),
        ("finished", None, None, False),
        ("draft", START, None, False),
    ],
)
def test_whether_a_change_would_show_a_hidden_result(stage, until, new, expected):
    assert of(stage, until).would_show_more(new) == expected


def test_everything_is_shown_to_staff_and_before_a_freeze():
    for one in (of("running", MIDDLE, staff=True), of("running", None), of("running", NOW)):
        assert all(map(one.shows, around(MIDDLE, NOW)))


def test_results_are_final_once_a_finished_tournament_shows_them_all():
    assert [stage for stage in STAGES if of(stage, FINISH).is_final] == ["finished"]
    assert not of("finished", FINISH - TICK).is_final
    assert of("finished", FINISH - TICK, staff=True).is_final


@pytest.fixture
def store(db, monkeypatch):
    monkeypatch.setattr(timezone, "now", lambda: NOW)

    def store(number, stage, until):
        fields = dict(zip(("state", "started_at", "finished_at"), STAGES[stage], strict=True))
        return factories.make_tournament(f"Cup {number}", shown_until=until, **fields)

    return store


@pytest.mark.database
def test_the_filters_for_tournaments_agree_with_the_predicates(store):
    cases = product(STAGES, around(START, FINISH, NOW))
    rows = [store(number, *case) for number, case in enumerate(cases)]

    def check(condition, predicate, among=rows):
        found = set(Tournament.objects.filter(condition)) & set(among)
        assert found == {one for one in among if predicate(one.visibility)}

    check(visibility.withholding(), lambda one: one.withholds)
    check(visibility.RESTRICTED, lambda one: one.is_restricted)
    check(visibility.SETTLED, lambda one: one.is_final)
    check(
        visibility.UNSETTLED,
        lambda one: one.state in STARTED_STATES and not (one.is_hidden or one.is_final),
    )
    started = [one for one in rows if one.started_at]
    check(visibility.not_hidden(""), lambda one: not one.is_hidden, started)


@pytest.mark.database
def test_the_filters_for_jobs_matches_and_faults_agree_with_the_predicates(store):
    rng, teams = random.Random(1), factories.make_teams(4)
    cases = product(("running", "finished"), (None, START - TICK, MIDDLE, FINISH, NOW))
    rows, jobs = [store(number, *case) for number, case in enumerate(cases)], []
    for row in rows:
        own = factories.enter_teams(row, teams)
        for job, moment in zip(own, [START, *around(MIDDLE), FINISH], strict=True):
            job.finished_at = moment
        jobs += own
    Job.objects.bulk_update(jobs, ["finished_at"])
    played = {"number": 1, "red_is_first": True, "score": 0, "winner": "draw", "moves": 1}
    Match.objects.bulk_create(Match(pk=job.pk, job=job, **played) for job in jobs)
    for job in jobs:
        Fault.objects.create(pk=job.pk, match_id=job.pk, entry=job.first, agent=0, move=0)

    def keys(model, condition):
        return set(model.objects.filter(condition).values_list("pk", flat=True))

    def shown_by(tournaments):
        pairs = product(tournaments, jobs)
        return {
            job.pk for one, job in pairs if job.tournament == one and one.shows(job.finished_at)
        }

    assert keys(Job, visibility.not_hidden()) == {
        job.pk for job in jobs if not job.tournament.is_hidden
    }
    waiting = {job.pk for job in jobs if job.tournament.shown_until and not job.finished_at}
    for model, path in (
        (Job, {}),
        (Match, {"prefix": "job__"}),
        (Fault, {"prefix": "match__job__"}),
    ):
        assert keys(model, visibility.public_jobs(**path)) == shown_by(rows) - waiting
        for size in range(len(rows) + 1):
            chosen = [rng.choice([one, one.in_full()]) for one in rng.sample(rows, size)]
            assert keys(model, visibility.visible_jobs_of(*chosen, **path)) == shown_by(chosen)
