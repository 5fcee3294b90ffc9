"""Tests for restoring a submission that was replaced after the start, with its results."""

import pytest

from tests.tournament.factories import add_agent, make_teams
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import make_baselines, play_jobs, play_to_completion
from tournament.core.errors import Refusal
from tournament.pipeline import entry_controls
from tournament.pipeline.planning import extensions, late_entry
from tournament.results.standings.selectors import standings

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("runtime_image")]
FORMATS = [
    {},
    {"system": "swiss", "rounds": 2},
    {"system": "groups", "group_size": 3, "finalists": 1},
    {"system": "baselines"},
]


def played(teams, **fields):
    cup = started_tournament(teams, **fields)
    play_to_completion()
    cup.refresh_from_db()
    return cup


def replace(cup, team, *, sha256=None, **terms):
    add_agent(team, sha256=sha256)
    extensions.extend(tournament=cup, team=team, reason="Late", actor=None, **terms)
    play_to_completion(play_jobs, upset=True)


def restore(cup, team, version):
    late_entry.restore(entry=cup.entries.get(team=team), version=version, actor=None)
    cup.refresh_from_db()


def table(cup):
    cup.refresh_from_db()
    return {line.entry.team: (line.rank, line.tally, line.faults) for line in standings(cup)}


@pytest.mark.database
@pytest.mark.parametrize("fields", FORMATS, ids=lambda one: one.get("system", "round robin"))
def test_both_submissions_can_be_restored_and_nothing_is_played_again(fields):
    teams = make_teams(6)
    cup = played([*teams, *make_baselines(1)], **fields)
    original = table(cup)
    replace(cup, teams[0])
    late, jobs = table(cup), list(cup.jobs.values_list("pk", "generation", "finished_at"))
    assert late != original
    for version, expected in ((1, original), (1, original), (2, late), (1, original)):
        restore(cup, teams[0], version)
        assert (cup.state, table(cup)) == ("finished", expected)
    assert list(cup.jobs.values_list("pk", "generation", "finished_at")) == jobs


def test_a_team_that_came_later_keeps_its_results():
    teams = make_teams(3)
    cup = played(teams)
    original = table(cup)
    for team in teams[:2]:
        replace(cup, team)
    second = table(cup)[teams[1]][1]
    restore(cup, teams[0], 1)
    assert [table(cup)[team][1] for team in teams[:2]] == [original[teams[0]][1], second]


def test_only_a_pairing_that_the_restored_submission_never_had_is_played():
    teams = make_teams(2)
    cup = played(teams)
    replace(cup, teams[0])
    (baseline,) = make_baselines(1)
    replace(cup, baseline)
    jobs = cup.jobs.count()
    restore(cup, teams[0], 1)
    play_to_completion()
    assert (cup.jobs.count(), table(cup)[teams[0]][1].jobs) == (jobs + 1, 2)


def test_earlier_code_gets_its_results_back_instead_of_a_second_chance():
    teams = make_teams(2)
    cup = played(teams)
    original = table(cup)
    replace(cup, teams[0])
    replace(cup, teams[0], sha256=teams[0].agents.get(version=1).sha256)
    assert (table(cup), cup.jobs.count()) == (original, 2)


def test_results_that_are_gone_and_removed_teams_are_refused():
    teams = make_teams(3)
    cup = played(teams)
    replace(cup, teams[0])
    replace(cup, teams[0], counts_for_all=True)
    for version in (1, 2, 9):
        with pytest.raises(Refusal, match="no results"):
            restore(cup, teams[0], version)
    replace(cup, teams[1])
    entry = cup.entries.get(team=teams[1])
    entry_controls.remove_entry(entry=entry, state="withdrawn", reason="", actor=None)
    with pytest.raises(Refusal, match="no longer"):
        restore(cup, teams[1], 1)
