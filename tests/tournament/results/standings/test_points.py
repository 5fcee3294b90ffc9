"""Tests for points, tie-breaks and ranks in the standings."""

from __future__ import annotations

from itertools import pairwise

from hypothesis import given, settings
from hypothesis import strategies as st

from tests.tournament.results.standings.reference import tallies
from tournament.results.standings.points import JobResult, RankedTeam, Tally, rank

jobs = st.lists(
    st.builds(
        JobResult,
        first=st.integers(0, 4),
        second=st.integers(5, 9),
        outcome=st.sampled_from(["first", "second", "draw", "void"]),
        score=st.integers(-30, 30),
        first_wins=st.integers(0, 3),
        second_wins=st.integers(0, 3),
    ),
    max_size=30,
)


def places(table):
    return [RankedTeam(key=key, tally=tally, name=f"team {key}") for key, tally in table.items()]


def test_a_win_is_three_points_and_a_draw_one():
    table = tallies([1, 2, 3], [JobResult(1, 2, "first", 5), JobResult(2, 3, "draw", 0)])
    assert [table[key].points for key in (1, 2, 3)] == [3, 1, 1]
    assert [table[key].lost for key in (1, 2, 3)] == [0, 1, 0]


def test_a_void_job_is_worth_nothing_to_both():
    table = tallies([1, 2], [JobResult(1, 2, "void", 0)])
    assert table[1] == table[2] == Tally(jobs=1, void=1)
    assert table[1].points == table[1].lost == 0


def test_jobs_with_a_team_outside_the_table_do_not_count():
    table = tallies([1, 2], [JobResult(1, 9, "first", 5), JobResult(2, 1, "first", 3)])
    assert table[1].jobs == 1
    assert table[1].points == 0
    assert table[2].points == 3


def test_ties_are_broken_by_wins_then_score_then_matches_won():
    lines = [
        RankedTeam(key=1, tally=Tally(jobs=3, drawn=3, score=9), name="three draws"),
        RankedTeam(key=2, tally=Tally(jobs=3, won=1, score=1), name="one win"),
        RankedTeam(key=3, tally=Tally(jobs=3, won=1, score=2), name="one higher win"),
        RankedTeam(key=4, tally=Tally(jobs=3, won=1, score=2, matches_won=4), name="more matches"),
    ]
    assert [line.key for line in rank(lines)] == [4, 3, 2, 1]
    assert [line.rank for line in rank(lines)] == [1, 2, 3, 4]


def test_fully_tied_teams_share_a_rank_and_are_sorted_by_name():
    lines = [
        RankedTeam(key=1, tally=Tally(jobs=1), name="zoe"),
        RankedTeam(key=2, tally=Tally(jobs=1), name="Abe"),
        RankedTeam(key=3, tally=Tally(jobs=1, drawn=1), name="mid"),
    ]
    ordered = rank(lines)
    assert [(line.name, line.rank) for line in ordered] == [("mid", 1), ("Abe", 2), ("zoe", 2)]


def test_by_average_a_short_strong_season_beats_a_long_mediocre_one():
    short = RankedTeam(key=1, tally=Tally(jobs=2, won=2), name="short")
    long = RankedTeam(key=2, tally=Tally(jobs=20, won=9), name="long")
    absent = RankedTeam(key=3, tally=Tally(), name="absent")
    assert [line.name for line in rank([long, short, absent], by_average=True)] == [
        "short",
        "long",
        "absent",
    ]


@settings(max_examples=40)
@given(jobs)
def test_scores_cancel_out_and_every_job_gives_three_two_or_no_points(played):
    table = tallies(range(10), played)
    assert sum(tally.score for tally in table.values()) == 0
    worth = {"first": 3, "second": 3, "draw": 2, "void": 0}
    assert sum(t.points for t in table.values()) == sum(worth[job.outcome] for job in played)
    assert sum(t.jobs for t in table.values()) == 2 * len(played)


@settings(max_examples=40)
@given(jobs, st.randoms(use_true_random=False))
def test_the_order_of_the_jobs_changes_nothing(played, random):
    before = rank(places(tallies(range(10), played)))
    random.shuffle(played)
    after = rank(places(tallies(range(10), played)))
    assert [(p.key, p.rank) for p in before] == [(p.key, p.rank) for p in after]


@settings(max_examples=40)
@given(jobs)
def test_ranks_never_fall_and_points_never_rise_down_the_table(played):
    ordered = rank(places(tallies(range(10), played)))
    for upper, lower in pairwise(ordered):
        assert upper.rank <= lower.rank
        assert upper.tally.points >= lower.tally.points
    assert ordered[0].rank == 1


def test_the_score_difference_counts_before_matches_won():
    lines = [
        RankedTeam(key=1, tally=Tally(jobs=1, won=1, score=2, matches_won=3)),
        RankedTeam(key=2, tally=Tally(jobs=1, won=1, score=9, matches_won=2)),
    ]
    assert [line.key for line in rank(lines)] == [2, 1]


def test_groups_of_different_sizes_are_compared_by_score_difference_per_pairing():
    lines = [
        RankedTeam(key=1, tally=Tally(jobs=4, won=4, score=20)),
        RankedTeam(key=2, tally=Tally(jobs=3, won=3, score=18)),
    ]
    assert [line.key for line in rank(lines, by_average=True)] == [2, 1]
