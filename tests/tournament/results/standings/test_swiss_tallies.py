"""Tests for the points with which Swiss rounds are paired."""

from tests.tournament.factories import enter_teams, make_teams, make_tournament
from tournament.results.standings.tournament_formats import swiss_tallies


def test_a_bye_counts_only_after_its_round(db):
    cup = make_tournament(state="running", system="swiss")
    entry = enter_teams(cup, make_teams(2))[0].first
    entry.add_bye(2)
    points = [swiss_tallies(cup, [entry], [], before)[entry.pk].points for before in (1, 2, 3)]
    assert points == [0, 0, 3]
