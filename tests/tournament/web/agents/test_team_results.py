"""Tests for the remarks in a team's table of recent pairings."""

import pytest

from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import Job, Match
from tournament.web.agents.team_results import MatchResult, PairingResult


@pytest.mark.parametrize(
    ("annulled", "counts", "note"),
    [("Wrong layout", False, "Wrong layout"), ("", True, "on score difference"), ("", False, "")],
)
def test_the_note_on_a_close_pairing(annulled, counts, note):
    job = Job(first_wins=1, second_wins=1, annulled=annulled)
    assert PairingResult(job, Team(), "won", [], counts).note == note


@pytest.mark.parametrize(("ruling", "tag"), [("red", "Ruling"), ("", "Forfeit")])
def test_a_ruling_replaces_the_tag_of_a_forfeit(ruling, tag):
    assert MatchResult(Match(ruling=ruling), "red", "won", is_forfeit=True).tag == tag
