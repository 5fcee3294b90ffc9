"""Tests for the queries behind standings, cross tables, the leaderboard and statistics."""

from __future__ import annotations

import pytest

from tests.tournament.factories import (
    add_agent,
    add_gifs,
    enter_teams,
    finish_job,
    make_played_tournament,
    make_teams,
    make_tournament,
    store_totals,
)
from tests.tournament.queries import matches_in_statistics
from tests.tournament.results.standings.reference import tallies
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.models import Job
from tournament.domain.tournaments.states import EntryState, JobState, JobWinner, TournamentState
from tournament.results.ratings.leaderboard import leaderboard
from tournament.results.standings.points import JobResult
from tournament.results.standings.selectors import entries_of, head_to_head, history, standings
from tournament.results.statistics.overview import Overview
from tournament.web.standings.cross_table import BLOCK_SIZE, blocks, cross_table

pytestmark = [pytest.mark.django_db, pytest.mark.database]


def cells(tournament):
    lines = standings(tournament)
    table = cross_table(tournament, lines)
    return {
        (row.line.entry.pk, column.entry.pk): cell
        for row in table.rows
        for column, cell in zip(table.columns, row.cells, strict=True)
    }


def test_standings_match_the_reference_implementation():
    tournament = make_played_tournament(6, rounds=2)
    played = [
        JobResult(j.first_id, j.second_id, j.outcome, j.score, j.first_wins, j.second_wins)
        for j in tournament.jobs.all()
    ]
    keys = list(tournament.entries.values_list("pk", flat=True))
    assert {line.entry.pk: line.tally for line in standings(tournament)} == tallies(keys, played)


def test_teams_without_a_counted_job_are_listed_with_zeros():
    tournament = make_tournament(state=TournamentState.RUNNING)
    enter_teams(tournament, make_teams(3))
    assert [(line.rank, line.tally.jobs) for line in standings(tournament)] == [(1, 0)] * 3


@pytest.mark.parametrize("state", [EntryState.WITHDRAWN, EntryState.DISQUALIFIED])
def test_jobs_against_a_removed_team_do_not_count(state):
    tournament = make_tournament(state=TournamentState.RUNNING)
    teams = make_teams(3)
    for job in enter_teams(tournament, teams):
        finish_job(job, JobWinner.FIRST)
    out = tournament.entries.get(team=teams[0])
    out.state = state
    out.save()
    lines = standings(tournament)
    assert [line.tally.jobs for line in lines] == [1, 1, 0]
    assert lines[-1].entry == out
    assert lines[-1].rank is None


@pytest.mark.parametrize("state", [s for s in JobState if s != JobState.DONE])
def test_only_done_jobs_count(state):
    tournament = make_tournament(state=TournamentState.RUNNING)
    enter_teams(tournament, make_teams(2))
    Job.objects.update(state=state, lease_until=tournament.started_at)
    assert [line.tally.points for line in standings(tournament)] == [0, 0]


def test_the_standings_count_each_teams_own_faults():
    tournament = make_tournament(state=TournamentState.RUNNING)
    job = enter_teams(tournament, make_teams(2))[0]
    finish_job(job, JobWinner.SECOND, faults=["crash", "move_time"])
    faults = {line.entry.pk: line.faults for line in standings(tournament)}
    assert faults == {job.first_id: 2, job.second_id: 0}


def test_mirrored_cells_show_opposite_results():
    tournament = make_played_tournament(5, rounds=3)
    table = cells(tournament)
    mirrored = {"win": "loss", "loss": "win", "draw": "draw"}
    for (row, column), cell in table.items():
        if row == column:
            assert cell is None
            continue
        other = table[column, row]
        assert other.result == mirrored[cell.result]
        assert other.tally.score == -cell.tally.score
        assert cell.tally.jobs == 3


def test_a_cell_shows_the_state_of_a_job_that_is_not_done_and_no_result():
    tournament = make_tournament(state=TournamentState.RUNNING)
    job = enter_teams(tournament, make_teams(2))[0]
    Job.objects.update(state=JobState.UNDECIDED)
    cell = cells(tournament)[job.first_id, job.second_id]
    assert (cell.result, cell.state, cell.job) == ("", "undecided", job)


def test_a_void_job_is_shown_as_void():
    tournament = make_tournament(state=TournamentState.RUNNING)
    job = finish_job(enter_teams(tournament, make_teams(2))[0], JobWinner.VOID)
    assert cells(tournament)[job.first_id, job.second_id].result == "void"


def test_the_blocks_of_the_cross_table_cover_every_pair_once():
    tournament = make_played_tournament(BLOCK_SIZE + 3)
    lines = standings(tournament)
    seen = []
    for row_block, *_ in blocks(len(lines)):
        for column_block, *_ in blocks(len(lines)):
            table = cross_table(tournament, lines, row_block=row_block, column_block=column_block)
            for row in table.rows:
                pairs = zip(table.columns, row.cells, strict=True)
                seen += [(row.line.entry.pk, c.entry.pk) for c, cell in pairs if cell and cell.job]
    assert len(seen) == len(set(seen)) == (BLOCK_SIZE + 3) * (BLOCK_SIZE + 2)
    assert [(first, last) for _, first, last in blocks(len(lines))] == [
        (1, BLOCK_SIZE),
        (BLOCK_SIZE + 1, 19),
    ]


def test_the_leaderboard_counts_finished_tournaments_that_count():
    first = make_played_tournament(3, name="one")
    team = first.entries.first().team
    for name, state, counts in (
        ("two", TournamentState.FINISHED, True),
        ("three", TournamentState.RUNNING, True),
        ("four", TournamentState.FINISHED, False),
        ("five", TournamentState.CANCELLED, True),
    ):
        tournament = make_tournament(name, state=state, counts=counts)
        finish_job(enter_teams(tournament, [team, *make_teams(1)])[0], JobWinner.FIRST)
        store_totals(tournament)
    line = next(line for line in leaderboard(course=FIRST) if line.team == team)
    assert (line.tournaments, line.tally.jobs) == (2, 3)
    assert len(leaderboard(course=FIRST)) == 4
    assert leaderboard(2, course=FIRST) == leaderboard(course=FIRST)[:2]


def test_head_to_head_adds_up_both_sides_of_a_pair():
    tournament = make_tournament(state=TournamentState.FINISHED, rounds=2)
    ours, theirs = make_teams(2)
    for job in enter_teams(tournament, [ours, theirs]):
        finish_job(job, JobWinner.FIRST, score=5)
    store_totals(tournament)
    (line,) = head_to_head(ours)
    assert line.team == theirs
    assert (line.tally.jobs, line.tally.won, line.tally.lost, line.tally.score) == (2, 1, 1, 0)


def test_the_history_has_the_teams_rank_in_each_tournament():
    team = make_teams(1)[0]
    for name, outcome in (("lost", JobWinner.SECOND), ("won", JobWinner.FIRST)):
        tournament = make_tournament(name, state=TournamentState.FINISHED)
        finish_job(enter_teams(tournament, [team, *make_teams(1)])[0], outcome)
        store_totals(tournament)
    make_tournament("still a draft")
    assert [(s.entry.tournament.name, s.rank, s.teams) for s in history(entries_of(team))] == [
        ("won", 1, 2),
        ("lost", 2, 2),
    ]


def test_statistics_add_up_over_sides_ends_faults_and_layouts():
    tournament = make_tournament(state=TournamentState.RUNNING)
    jobs = enter_teams(tournament, make_teams(3))
    finish_job(jobs[0], JobWinner.FIRST, score=6, faults=["crash"])
    finish_job(jobs[1], JobWinner.SECOND, score=-3)
    finish_job(jobs[2], JobWinner.DRAW, score=0)
    found = Overview([tournament])
    total = found.total
    assert (total.matches, total.red, total.blue, total.drawn) == (9, 1, 1, 7)
    assert (found.ends, found.faults) == ({"length": 9}, {"crash": 1})
    assert {name: sums.matches for name, sums in found.layouts.items()} == {"one": 6, "two": 3}
    assert matches_in_statistics(FIRST) == 9


def test_statistics_without_matches_are_zero():
    assert matches_in_statistics(FIRST) == 0


@pytest.mark.parametrize("state", [TournamentState.FINISHED, TournamentState.RUNNING])
def test_the_queries_do_not_grow_with_the_teams(state, django_assert_max_num_queries):
    for size, name in ((3, "small"), (20, "large")):
        tournament = make_played_tournament(size, name=name, state=state)
        add_gifs(tournament)
        with django_assert_max_num_queries(4):
            lines = standings(tournament)
        with django_assert_max_num_queries(2):
            cross_table(tournament, lines)
        team = lines[0].entry.team
        with django_assert_max_num_queries(4):
            history(entries_of(team))
        with django_assert_max_num_queries(5):
            head_to_head(team)
        with django_assert_max_num_queries(1):
            leaderboard(course=FIRST)


def test_a_later_version_does_not_change_what_a_tournament_shows():
    tournament = make_played_tournament(2)
    add_agent(tournament.entries.first().team)
    assert {line.entry.agent.version for line in standings(tournament)} == {1}
