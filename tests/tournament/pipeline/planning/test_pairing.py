"""Tests for Swiss rounds, groups with a final, and the creation of jobs in batches."""

import random
from collections import Counter
from contextlib import suppress

import pytest
from django.db import OperationalError, connection

from tests.tournament.factories import add_agent, make_teams
from tests.tournament.pipeline.real_tournament import (
    make_builtin_teams,
    run_master,
    started_tournament,
)
from tests.tournament.simulated_term import make_baselines, play_quickly, play_to_completion
from tournament.domain.tournaments.formats import Schedule
from tournament.domain.tournaments.models import Job, Tournament
from tournament.domain.tournaments.progress import progress
from tournament.pipeline import controls, entry_controls
from tournament.pipeline.errors import size_error
from tournament.pipeline.planning import job_creation, swiss
from tournament.pipeline.planning.extensions import extend
from tournament.results.standings.selectors import standings, tables


def pairs(cup):
    return [frozenset(two) for two in cup.jobs.values_list("first", "second")]


@pytest.mark.parametrize(
    ("teams", "rounds", "times"),
    [(2, 1, 1), (6, 4, 30), (7, 7, 10), (8, 7, 30), (8, 4, 30), (11, 6, 10), (61, 9, 1)],
)
def test_every_swiss_round_pairs_all_teams_without_rematches(teams, rounds, times):
    rng = random.Random(teams)
    for _ in range(times):
        points, met, gaps = dict.fromkeys(range(1, teams + 1), 0), set(), []
        for _ in range(rounds):
            found = swiss.pair(sorted(points, key=points.get, reverse=True), points, met, rounds)
            assert sorted(team for two in found for team in two if team) == sorted(points)
            assert met.isdisjoint(map(frozenset, found))
            met.update(map(frozenset, found))
            gaps += [points[one] - points[other] for one, other in found if other]
            for two in found:
                points[rng.choice(two) or two[0]] += 3
        assert teams < 60 or gaps.count(0) > 0.85 * len(gaps)


def test_size_limits_are_reported_as_numbers_of_teams():
    assert Schedule("swiss", 9).jobs(500) == 2250
    assert (
        size_error(Schedule("swiss", 10), 1000, 5) == size_error(Schedule("groups"), 500, 5) == ""
    )
    assert "at most 1000" in size_error(Schedule("swiss"), 1001, 0)
    assert "two teams" in size_error(Schedule("swiss"), 1, 5)


@pytest.mark.database
def test_swiss_rounds_rank_the_best_first_and_give_all_equally_many_jobs(db, anonymous):
    teams = make_teams(9)
    # The secret is fixed, because with some secrets the two best teams never meet.
    entrants = [*teams, *make_baselines(2)]
    cup = started_tournament(entrants, system="swiss", rounds=4, secret="0" * 64)
    assert progress(cup).total == 34
    play_to_completion(play_quickly)
    assert len(set(pairs(cup))) == len(pairs(cup)) == 34
    lines = tables(cup)[""]
    assert [line.tally.jobs for line in lines] == [6] * 9
    assert (lines[0].entry.team, lines[0].tally.points) == (teams[0], 18)
    order = [(line.tally.points, line.opponents) for line in lines]
    assert order == sorted(order, reverse=True)
    assert [line.entry.totals.rank for line in lines] == [line.rank for line in lines]
    assert "<h2>Baselines</h2>" in anonymous.get(cup.get_absolute_url()).text


def test_removing_and_reinstating_a_swiss_team_costs_nobody_a_job(db):
    cup = started_tournament(make_teams(12), system="swiss", rounds=3)
    entry = cup.entries.first()
    entry_controls.remove_entry(entry=entry, state="withdrawn", reason="", actor=None)
    play_to_completion(play_quickly)
    assert [line.tally.jobs for line in standings(cup)] == [3] * 11 + [0]
    entry_controls.reinstate(entry=entry, actor=None)
    play_to_completion(play_quickly)
    assert [line.tally.jobs for line in standings(cup)] == [3] * 12


def test_late_teams_catch_up_on_swiss_rounds_without_affecting_others(db):
    *teams, late, later = make_teams(10)
    # With this secret, each late team is given the other as an opponent.
    cup = started_tournament(teams, system="swiss", rounds=3, secret=f"{3:064x}")
    play_to_completion(play_quickly)
    before = {line.entry: line.tally for line in standings(cup)}
    for team in (late, later):
        extend(tournament=cup, team=team, until=None, reason="new", actor=None)
    play_to_completion(play_quickly)
    after = {line.entry: line.tally for line in standings(cup)}
    assert before.items() < after.items()
    assert {tally.jobs for tally in after.values()} == {3}
    counted = list(cup.jobs.values_list("first", "second"))
    counted += cup.jobs.filter(one_sided=False).values_list("second", "first")
    assert len(set(counted)) == len(counted), "a team has two results against one opponent"


def test_the_top_teams_of_seeded_groups_play_a_final(db, anonymous):
    *teams, late = make_teams(12)
    started_tournament(teams, name="Before")
    play_to_completion(play_quickly)
    cup = started_tournament(
        [*teams, *make_baselines(1)], system="groups", group_size=4, finalists=2
    )
    planned = progress(cup).total
    play_to_completion(play_quickly)
    found = tables(cup)
    assert [len(lines) for lines in found.values()] == [6, 3, 4, 4, 1]
    assert [line.entry.team for line in found["Final"]] == teams[:6]
    assert [line.tally.points for line in found["Final"]] == [15, 12, 9, 6, 3, 0]
    assert [line.rank for line in standings(cup)][:7] == [1, 2, 3, 4, 5, 6, 7]
    assert cup.jobs.count() == planned
    extend(tournament=cup, team=late, until=None, reason="new", actor=None)
    play_to_completion(play_quickly)
    assert (cup.jobs.count(), len(tables(cup)["Group 1"])) == (planned + 4, 4)
    assert "<h2>Final</h2>" in anonymous.get(cup.get_absolute_url()).text


@pytest.mark.parametrize("system", ["swiss", "groups"])
def test_incremental_tournaments_with_one_secret_get_the_same_pairings(db, system):
    teams = make_teams(9)

    def pairings(name, *others, incremental=True):
        options = {"system": system, "rounds": 2, "group_size": 3, "secret": "5" * 64}
        cup = started_tournament([*teams, *others], name=name, incremental=incremental, **options)
        play_to_completion(play_quickly)
        jobs = cup.jobs.filter(second__team__is_baseline=False)
        return set(jobs.values_list("round", "first__team", "second__team"))

    first = pairings("First")
    # The leaderboard has changed by now, and this baseline shifts every team's entry number.
    assert pairings("Second", *make_baselines(1)) == first
    assert pairings("Ordinary", incremental=False) != first


@pytest.mark.parametrize("meanwhile", ["dies", "another pairs", "cancelled"])
def test_a_start_holds_no_lock_between_batches_and_survives_interruption(
    db, monkeypatch, meanwhile
):
    monkeypatch.setattr(job_creation, "BATCH_SIZE", 4)
    make, around = job_creation._build_job, len(connection.atomic_blocks)

    def interrupted(cup, *more):
        assert len(connection.atomic_blocks) == around
        if cup.jobs.count() == 4:
            monkeypatch.setattr(job_creation, "_build_job", make)
            if meanwhile == "dies":
                raise OperationalError
            job_creation.add_jobs(cup) if "pairs" in meanwhile else controls.cancel(
                tournament=cup, actor=None
            )
        return make(cup, *more)

    monkeypatch.setattr(job_creation, "_build_job", interrupted)
    with suppress(OperationalError):
        started_tournament(make_teams(5))
    play_to_completion(play_quickly)
    states = Counter(Job.objects.values_list("state", flat=True))
    assert states == ({"cancelled": 4} if meanwhile == "cancelled" else {"done": 10})
    assert Tournament.objects.get().has_ended


def test_a_round_that_cannot_be_created_pauses_the_tournament(db):
    cup = started_tournament(make_teams(4), system="swiss", rounds=2)
    Tournament.objects.update(layouts=["gone"])
    play_to_completion(play_quickly)
    event = cup.events.first()
    assert event.action == "hold"
    assert "pairings could not be created" in event.sentence


def test_the_real_master_plays_round_after_round(database_file):
    teams = make_builtin_teams("wanderer", "greedy", "baseline")
    cup = started_tournament(teams, system="swiss", rounds=2, length=8)
    run_master(workers=1)
    assert list(cup.jobs.values_list("round", "state")) == [(1, "done"), (2, "done")]
    assert Tournament.objects.get().state == "finished"


@pytest.mark.database
def test_a_fixed_submission_gets_new_swiss_opponents(db):
    teams = make_teams(13)
    cup, fixed_team = started_tournament(teams, system="swiss", rounds=4), teams[4]
    play_to_completion(crashes=[fixed_team])
    before = {line.entry.team: line for line in standings(cup)}
    for _ in range(2):
        keys = set(cup.jobs.values_list("key", flat=True))
        add_agent(fixed_team)
        extend(
            tournament=cup,
            team=fixed_team,
            until=None,
            reason="ill",
            actor=None,
            counts_for_all=True,
        )
        play_to_completion()
        assert cup.jobs.exclude(key__in=keys).count() == 4
    after = {line.entry.team: line for line in standings(cup)}
    assert {line.tally.jobs for line in after.values()} == {4}
    assert after.pop(fixed_team).faults == 0
    assert all(line.tally.points == before[team].tally.points for team, line in after.items())
