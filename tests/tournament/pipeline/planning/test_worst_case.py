"""Tests for the worst-case duration of a tournament."""

from __future__ import annotations

import pytest

from pacman_engine.teams.limits import TimeLimits
from tournament.domain.tournaments.formats import Schedule
from tournament.pipeline.planning.worst_case import WorstCase

LIMITS = TimeLimits().document()


def test_the_worst_case_assumes_that_every_agent_uses_its_full_time():
    worst = WorstCase.of(jobs=1, length=1200, limits=LIMITS)
    assert worst.jobs == 1
    assert worst.hours == pytest.approx(3 * 4 * (15 + 900) / 3600)


def test_short_matches_are_bounded_by_their_moves():
    worst = WorstCase.of(jobs=6, length=40, limits=LIMITS)
    assert worst.hours == pytest.approx(6 * 3 * 4 * (15 + 10 * 3) / 3600)


def test_a_tournament_without_pairings_takes_no_time():
    assert WorstCase.of(jobs=Schedule().jobs(1), length=1200, limits=LIMITS).hours == 0
    assert WorstCase.of(jobs=Schedule(rounds=3).jobs(0), length=1200, limits=LIMITS).jobs == 0


@pytest.mark.parametrize(
    ("hours", "words"),
    [(0, "0.0"), (3.05, "3.0"), (12.4, "12"), (1349, "1\u202f300"), (999, "1\u202f000")],
)
def test_hours_are_rounded_to_two_significant_figures(hours, words):
    assert WorstCase(jobs=1, hours=hours).hours_text == words
