"""Tests for who is offered the late window, and until when."""

import pytest

from tests.tournament.factories import add_agent, enter_teams, make_tournament
from tournament.domain.tournaments import late_window


@pytest.mark.parametrize("state", ["withdrawn", "disqualified"])
def test_a_removed_team_is_not_offered_the_window(bobs_team, eves_team, state):
    cup = make_tournament(state="running")
    enter_teams(cup, [add_agent(team).team for team in (bobs_team, eves_team)])
    cup.entries.filter(team=bobs_team).update(state=state)
    assert list(late_window.eligible_teams(cup)) == [eves_team]
