"""Tests for the move times and slow-move warnings in the report of an upload's check."""

from __future__ import annotations

from pacman_engine.check.times import slow_moves_warning, summarise_times
from pacman_engine.teams.helper_teams import TimeUsage
from pacman_engine.teams.limits import TimeLimits


def test_one_slow_move_is_reported_with_its_number():
    message = slow_moves_warning([8], "baseline", TimeLimits())
    assert message.startswith("1 move against the baseline")
    assert "1 s (move 8)" in message
    assert "3rd warning" in message


def test_many_slow_moves_give_one_short_message():
    message = slow_moves_warning(list(range(0, 90, 2)), "self", TimeLimits(warning=0.5, warnings=7))
    assert message.startswith("45 moves against itself")
    assert "0.5 s (moves 0, 2, 4," in message
    assert "14, …)" in message
    assert "7th warning" in message
    assert len(message) < 200


def test_very_short_move_times_keep_their_precision():
    account = TimeUsage(startup={0: 0.0043}, moves=[(0, 0.0000312), (2, 0.0000298)])
    found = summarise_times(account, TimeLimits(), 1200)
    assert found is not None
    assert found["largest"] == 0.0000312
    assert [taken for _, taken in found["moves"]] == [0.0000312, 0.0000298]
