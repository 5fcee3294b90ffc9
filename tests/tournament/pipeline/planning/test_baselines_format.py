"""Tests for the format in which student teams play only against baselines."""

from collections import Counter
from itertools import product

import pytest

from tests.tournament.factories import add_agent, make_teams
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import (
    make_baselines,
    play_quickly,
    play_to_completion,
    update_ratings,
)
from tournament.domain.tournaments.formats import Schedule
from tournament.domain.tournaments.progress import progress
from tournament.pipeline import entry_controls
from tournament.pipeline.errors import NO_BASELINE, NO_STUDENT_TEAM, CannotStart, size_error
from tournament.pipeline.planning.extensions import extend
from tournament.results.exports.tables import standings_rows
from tournament.results.ratings.leaderboard import leaderboard
from tournament.results.standings.selectors import standings, tables


@pytest.fixture
def cup(db):
    """Return a finished tournament of three teams and two baselines, with two rounds.

    The first team beats both baselines, the second beats one, and the third beats none.
    """
    strong, hard, middle, easy, weak = (
        *make_teams(1, "Strong"),
        *make_baselines(1, "Hard"),
        *make_teams(1, "Middle"),
        *make_baselines(1, "Easy"),
        *make_teams(1, "Weak"),
    )
    cup = started_tournament([strong, middle, weak, hard, easy], system="baselines", rounds=2)
    assert progress(cup).total == 12
    play_to_completion(play_quickly)
    cup.refresh_from_db()
    return cup


def entry_of(cup, name):
    return cup.entries.get(team__name__startswith=name)


def points(cup):
    return {line.entry.team.name.split()[0]: line.tally.points for line in tables(cup)[""]}


def withdraw(cup, name):
    entry_controls.remove_entry(entry=entry_of(cup, name), state="withdrawn", reason="", actor=None)


def enter_late(cup, team, **options):
    outcome = extend(tournament=cup, team=team, until=None, reason="new", actor=None, **options)
    assert not outcome.is_refused
    play_to_completion(play_quickly)


@pytest.mark.database
def test_every_team_meets_every_baseline_once_per_round(cup):
    teams, baselines = (
        cup.entries.filter(team__is_baseline=kind).values_list("pk", flat=True)
        for kind in (False, True)
    )
    played = Counter(cup.jobs.values_list("round", "first", "second"))
    assert played == Counter(product((1, 2), teams, baselines))
    assert len({job.spec["matches"][0]["seed"] for job in cup.jobs.all()}) == 12
    assert cup.state == "finished"


def test_only_student_teams_are_ranked(cup):
    assert list(points(cup).items()) == [("Strong", 12), ("Middle", 6), ("Weak", 0)]
    assert [line.tally.jobs for line in tables(cup)["Baselines"]] == [6, 6]
    totals = [line.entry.totals for line in standings(cup)]
    assert [(one.rank, one.teams) for one in totals] == [(1, 3), (2, 3), (3, 3), (0, 3), (0, 3)]
    assert [row["rank"] for row in standings_rows(cup)] == [1, 2, 3, None, None]


def test_classmates_do_not_change_a_teams_points(cup):
    weak = entry_of(cup, "Weak").team
    enter_late(cup, *make_teams(1, "Late"))
    add_agent(weak)
    enter_late(cup, weak, counts_for_all=True)
    withdraw(cup, "Strong")
    assert points(cup) == {"Middle": 6, "Weak": 0, "Late": 0}
    assert cup.jobs.count() == 16
    assert {job.first.team for job in cup.jobs.filter(generation__gt=0)} == {weak}


def test_a_late_baseline_plays_every_team_and_no_baseline(cup):
    enter_late(cup, *make_baselines(1, "Late"))
    assert points(cup) == {"Strong": 18, "Middle": 12, "Weak": 6}
    assert cup.jobs.count() == 18


def test_a_reinstated_baseline_plays_the_teams_that_joined_in_the_meantime(cup):
    withdraw(cup, "Easy")
    enter_late(cup, *make_teams(1, "Late"))
    assert points(cup) == {"Strong": 6, "Middle": 0, "Weak": 0, "Late": 0}
    entry_controls.reinstate(entry=entry_of(cup, "Easy"), actor=None)
    play_to_completion(play_quickly)
    assert points(cup) == {"Strong": 12, "Middle": 6, "Weak": 0, "Late": 0}
    assert [line.tally.jobs for line in tables(cup)[""]] == [4] * 4


def test_one_team_and_one_baseline_are_enough_for_standings_and_ratings(db, anonymous):
    teams = [*make_teams(1), *make_baselines(1)]
    cup = started_tournament(teams, system="baselines")
    play_to_completion()
    update_ratings()
    assert [line.rank for line in standings(cup)] == [1, 0]
    assert [line.team for line in leaderboard(course=cup.course_id) if line.rating] == teams
    assert anonymous.get(cup.get_absolute_url()).status_code == 200


@pytest.mark.parametrize(
    ("make", "message"), [(make_teams, NO_BASELINE), (make_baselines, NO_STUDENT_TEAM)]
)
def test_a_start_needs_a_team_and_a_baseline(db, make, message):
    with pytest.raises(CannotStart) as refusal:
        started_tournament(make(2), system="baselines")
    assert str(refusal.value) == message


def test_the_size_limit_counts_teams_baselines_and_rounds():
    assert size_error(Schedule("baselines", 4), 1000, 5) == ""
    assert "at most 800" in size_error(Schedule("baselines", 5), 801, 5)
    assert "at most 1000" in size_error(Schedule("baselines"), 1001, 1)


@pytest.mark.parametrize(
    "layouts", [["meadow"], ["meadow", "citadel", "harbour", "keyhole", "glowworm"]]
)
def test_every_team_gets_the_same_layouts_and_sides_in_a_round(db, runtime_image, layouts):
    teams, (late,) = [*make_teams(4), *make_baselines(2)], make_teams(1)
    cup = started_tournament(teams, system="baselines", rounds=3, layouts=layouts)
    extend(tournament=cup, team=late, until=None, reason="Joined late", actor=None)
    draws, seeds = set(), set()
    for job in cup.jobs.all():
        matches = job.spec["matches"]
        assert job.second.team.is_baseline
        assert matches[0]["layout"] == matches[1]["layout"]
        assert (matches[1]["layout"] == matches[2]["layout"]) == (len(layouts) == 1)
        draws.add(
            (job.round, *((one["layout_name"], one["red"], one["starter"]) for one in matches))
        )
        seeds.add(matches[0]["seed"])
    assert (len(draws), len(seeds)) == (3, 30)
    assert {match[0] for _, *matches in draws for match in matches} == set(layouts)
    assert not cup.unplayed_layouts_note
    cup.rounds = 2
    assert bool(cup.unplayed_layouts_note) == (len(layouts) == 5)
