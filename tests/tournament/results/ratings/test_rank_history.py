"""Tests for the leaderboard's movement and trends."""

import pytest

from tests.tournament.factories import make_played_tournament, make_teams
from tests.tournament.results.ratings.test_recompute import play_and_rate, upload
from tests.tournament.simulated_term import (
    make_baselines,
    run_queued_rating_updates,
    update_ratings,
)
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.models import HIDDEN
from tournament.pipeline import controls
from tournament.results.ratings import queue, rank_history, scale
from tournament.results.ratings.leaderboard import leaderboard, line_of
from tournament.results.ratings.models import TeamRating, TournamentRating


@pytest.fixture
def field(rivals):
    return [*rivals, *make_teams(1)]


def trends(teams):
    lines = leaderboard(course=FIRST)
    return [line_of(team, lines).trend for team in teams]


@pytest.mark.database
def test_movement_is_the_change_since_the_previous_tournament(field):
    play_and_rate(field)
    assert [(line.movement, line.is_new) for line in leaderboard(course=FIRST)] == [(0, False)] * 3
    play_and_rate(field, upset=True, rounds=2)
    assert trends(field) == [[1, 3], [2, 2], [3, 1]]
    assert [line.movement for line in leaderboard(course=FIRST)] == [2, 0, -2]


def test_a_newcomer_is_new_and_a_baseline_has_no_trend(rivals):
    baseline, newcomer = *make_baselines(1), *make_teams(1)
    play_and_rate([*rivals, baseline])
    play_and_rate([*rivals, baseline, newcomer])
    assert trends([*rivals, baseline, newcomer]) == [[1, 1], [2, 2], [], [3]]
    assert [line.team for line in leaderboard(course=FIRST) if line.is_new] == [newcomer]


def test_teams_with_equal_ratings_do_not_appear_to_move(rivals):
    make_played_tournament(8)
    update_ratings()
    before = {line.team: line.rank for line in leaderboard(course=FIRST)}
    assert len({line.rating.points for line in leaderboard(course=FIRST)}) < len(
        set(before.values())
    )
    play_and_rate(rivals)
    assert {team: line_of(team, leaderboard(course=FIRST)).trend[0] for team in before} == before


def test_a_new_submission_keeps_the_teams_rank_and_movement(field):
    play_and_rate(field)
    play_and_rate(field, upset=True, rounds=2)
    before = trends(field)
    upload(field[0])
    line = line_of(field[0], leaderboard(course=FIRST))
    assert trends(field) == before
    assert (line.is_rated, line.likely_ranks, line.rating.rated_version) == (False, None, 1)


def test_hidden_and_unrated_tournaments_leave_no_trace(field):
    play_and_rate(field)
    upset = play_and_rate(field, upset=True, rounds=3)
    play_and_rate(field)
    play_and_rate(field, upset=True, counts=False)
    play_and_rate(field)
    public = trends(field)
    assert public[0][:3] == [1, 3, 3]
    controls.set_visibility(tournament=upset, actor=None, shown_until=HIDDEN)
    update_ratings()
    assert trends(field) == [[1, 1, 1], [2, 2, 2], [3, 3, 3]]
    controls.set_visibility(tournament=upset, actor=None)
    update_ratings()
    assert trends(field) == public


def test_a_trend_is_limited_and_earlier_tournaments_are_not_fitted_again(rivals, monkeypatch):
    monkeypatch.setattr(rank_history, "MAX_TREND", 3)
    for _ in range(3):
        play_and_rate(rivals)
    fits, fit = [], scale.fit_to_scale
    monkeypatch.setattr(scale, "fit_to_scale", lambda *args: fits.append(args) or fit(*args))
    play_and_rate(rivals)
    assert len(fits) == 2  # the new tournament alone, and the whole course
    assert trends(rivals) == [[1, 1, 1], [2, 2, 2]]


def test_corrected_ratings_do_not_wait_for_the_trends(rivals, monkeypatch):
    first = play_and_rate(rivals, upset=True, rounds=5)
    for _ in range(3):
        play_and_rate(rivals)
    assert trends(rivals) == [[2, 2, 2, 2], [1, 1, 1, 1]]
    fits, fit = [], scale.fit_to_scale
    monkeypatch.setattr(scale, "fit_to_scale", lambda *args: fits.append(args) or fit(*args))
    controls.set_visibility(tournament=first, actor=None, shown_until=HIDDEN)
    run_queued_rating_updates()
    assert len(fits) == 1
    assert trends(rivals) == [[1], [2]]
    update_ratings()
    assert len(fits) == 3
    assert trends(rivals) == [[1, 1, 1], [2, 2, 2]]


def test_ratings_from_an_earlier_release_get_their_trends(field):
    play_and_rate(field)
    play_and_rate(field, upset=True, rounds=2)
    before = trends(field)
    TeamRating.objects.update(earlier_ranks=None, rated_version=None)
    TournamentRating.objects.update(ratings=None, ratings_key="")
    assert trends(field) == [[3], [2], [1]]
    queue.enqueue_missing()
    update_ratings()
    assert trends(field) == before
