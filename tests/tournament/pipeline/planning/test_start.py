"""Tests for starting a tournament: its entries, job specs, size limits and time estimates."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.utils import timezone

from tests.tournament.factories import (
    add_agent,
    enter_teams,
    finish_job,
    make_teams,
    make_tournament,
)
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments import formats, time_estimates
from tournament.domain.tournaments.formats import round_robin
from tournament.domain.tournaments.models import Entry, Job, Match
from tournament.domain.tournaments.states import TournamentState
from tournament.domain.tournaments.transitions import IllegalTransition
from tournament.pipeline import errors
from tournament.pipeline.errors import CannotStart, ConcurrentChange
from tournament.pipeline.planning.drafts import create_tournament
from tournament.pipeline.planning.start import start_tournament
from tournament.pipeline.planning.start_plan import plan_of

pytestmark = pytest.mark.django_db
LAYOUTS = ["glowworm", "fireflies", "meadow"]


def draft(teams=(), **fields):
    return create_tournament(
        course=FIRST,
        name="Cup",
        actor=None,
        teams=teams,
        **{"layouts": LAYOUTS, "length": 40, **fields},
    )


def start(tournament):
    return start_tournament(tournament=tournament, actor=None)


def test_a_start_pins_each_teams_latest_ready_submission():
    teams = make_teams(3)
    add_agent(teams[0])
    add_agent(teams[1], state="rejected")
    add_agent(teams[2], state="checking")
    tournament = start(draft(teams))
    add_agent(teams[0])
    pinned = [entry.agent.version for entry in tournament.entries.order_by("team_id")]
    assert pinned == [2, 1, 1]


def test_a_submission_after_the_deadline_does_not_take_part():
    early, late, both = make_teams(3)
    now = timezone.now()
    close = now - timedelta(hours=1)
    for team in (early, both):
        team.agents.update(uploaded_at=close - timedelta(minutes=1))
    late.agents.update(uploaded_at=close + timedelta(minutes=1))
    add_agent(both)
    plan = plan_of(draft([early, late, both], submissions_close_at=close))
    assert [(agent.team, agent.version) for agent in plan.agents] == [(early, 1), (both, 1)]


def test_by_default_only_teams_with_members_enter(bobs_team, eves_team):
    for team in (bobs_team, eves_team):
        add_agent(team)
    make_teams(1)
    assert {agent.team for agent in plan_of(draft()).agents} == {bobs_team, eves_team}


def test_every_pairing_becomes_one_job_with_its_own_seeds():
    tournament = start(draft(make_teams(5), rounds=2))
    jobs = list(tournament.jobs.all())
    wanted = [(number, a + 1, b + 1) for number in (1, 2) for a, b in round_robin(5, number)]
    assert [(j.round, j.first.number, j.second.number) for j in jobs] == wanted
    assert [j.spec["job"] for j in jobs] == [j.key for j in jobs]
    seeds = [match["seed"] for job in jobs for match in job.spec["matches"]]
    assert len(set(seeds)) == len(seeds) == 60


def test_a_spec_contains_the_pinned_archives_layouts_and_limits():
    teams = make_teams(2)
    shas = {}
    for number, team in enumerate(teams):
        shas[team] = f"{number:064x}"
        team.agents.update(sha256=shas[team])
    tournament = start(draft(teams, limits={"move": 2.0}, rules="classic"))
    job = tournament.jobs.get()
    spec = job.spec
    assert [t["sha256"] for t in spec["teams"]] == [shas[job.first.team], shas[job.second.team]]
    assert (spec["rules"], spec["length"], spec["limits"]["move"]) == ("classic", 40, 2.0)
    assert spec["limits"]["startup"] == 15.0
    one, two, three = (match["layout_name"] for match in spec["matches"])
    assert one == two != three
    assert {one, three} <= set(LAYOUTS)
    assert [match["red"] for match in spec["matches"]][:2] == [0, 1]


def test_each_tournament_has_its_own_random_secret():
    teams = make_teams(2)
    first = create_tournament(name="A", actor=None, teams=teams, layouts=LAYOUTS, course=FIRST)
    second = create_tournament(name="B", actor=None, teams=teams, layouts=LAYOUTS, course=FIRST)
    assert first.secret != second.secret
    assert len(first.secret) == 64


def test_a_tournament_starts_once():
    tournament = start(draft(make_teams(2)))
    with pytest.raises(IllegalTransition):
        start(tournament)
    assert (Entry.objects.count(), Job.objects.count()) == (2, 1)


def test_starting_a_concurrently_edited_draft_fails_and_writes_nothing():
    tournament = draft(make_teams(2))
    type(tournament).objects.update(length=80)
    with pytest.raises(ConcurrentChange):
        start(tournament)
    assert not Job.objects.exists()
    assert not Entry.objects.exists()


@pytest.mark.parametrize("teams", [0, 1])
def test_fewer_than_two_teams_cannot_start(teams):
    tournament = draft(make_teams(2))
    tournament.teams.set(tournament.teams.all()[:teams])
    with pytest.raises(CannotStart, match="at least two teams"):
        start(tournament)


def test_a_tournament_with_too_many_jobs_cannot_start(monkeypatch):
    monkeypatch.setattr(formats, "MAX_JOBS", 3)
    monkeypatch.setattr(errors, "MAX_JOBS", 3)
    with pytest.raises(CannotStart, match=r"4 teams, .* at most 3"):
        start(draft(make_teams(4)))


@pytest.mark.parametrize(
    ("teams", "rounds", "advice"),
    [
        (200, 1, ""),
        (511, 1, "Swiss or groups"),
        (511, 3, "Swiss or groups"),
        (150, 2, "150 teams can play at most 1 round, not 2"),
        (60, 10, ""),
        (90, 10, "90 teams can play at most 4 rounds, not 10"),
    ],
)
def test_the_size_error_suggests_what_would_fit(teams: int, rounds: int, advice: str):
    message = errors.round_robin_size_error(teams, rounds)
    assert advice in message if advice else message == ""


def test_jobs_are_created_in_bulk(django_assert_max_num_queries):
    tournament = draft(make_teams(40))
    with django_assert_max_num_queries(80):
        start(tournament)
    assert Job.objects.count() == 780


def test_the_plan_counts_jobs_and_matches_before_anything_starts(django_assert_max_num_queries):
    tournament = draft(make_teams(6), rounds=3)
    with django_assert_max_num_queries(7):
        plan = plan_of(tournament)
    assert (plan.jobs, plan.matches, plan.problem) == (45, 135, "")
    assert plan.estimate.seconds > 0
    assert not Job.objects.exists()


# --- Estimates --------------------------------------------------------------------------------


def test_an_estimate_grows_with_the_jobs_and_shrinks_with_the_workers():
    def seconds(**changes):
        values = {"jobs": 40, "mean": 2.0, "deviation": 0.5, "measured": 20, "side_by_side": 2}
        return time_estimates.estimate_jobs(**{**values, **changes})

    assert seconds().seconds == 40.0
    assert seconds(side_by_side=4).seconds == 20.0
    assert seconds(jobs=1, side_by_side=8).seconds == 2.0
    assert seconds(jobs=0).seconds == seconds(jobs=0).spread == 0.0
    assert seconds(measured=1).spread > seconds(measured=1000).spread > 0
    assert seconds(deviation=0).spread == 0.0


def test_the_initial_estimate_uses_the_durations_of_earlier_matches():
    before = time_estimates.estimate_duration(jobs=10, length=100)
    tournament = make_tournament(state=TournamentState.FINISHED)
    finish_job(enter_teams(tournament, make_teams(2))[0])
    Match.objects.update(seconds=4.0, moves=40)
    after = time_estimates.estimate_duration(jobs=10, length=100)
    assert after.seconds > 10 * before.seconds
    assert after.seconds * time_estimates.parallel_jobs() == pytest.approx(
        10 * (0.3 + 3 * 100 * 0.1)
    )


def test_the_remaining_time_is_unknown_until_a_job_is_done():
    tournament = make_tournament(state=TournamentState.RUNNING)
    jobs = enter_teams(tournament, make_teams(3))
    assert time_estimates.estimate_remaining(tournament, open_jobs=3, done=0) is None
    finish_job(jobs[0])
    found = time_estimates.estimate_remaining(tournament, open_jobs=2, done=1)
    assert found.seconds == pytest.approx(2 * 2.0 / min(2, time_estimates.parallel_jobs()))
