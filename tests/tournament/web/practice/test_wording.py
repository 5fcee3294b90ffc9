"""Tests for the sentences on the page of a practice run."""

from types import SimpleNamespace as Stub

import pytest

from tournament.classroom.practice.models import PracticeMatch
from tournament.classroom.practice.selectors import QueueStatus
from tournament.web.practice.match_results import MatchResult
from tournament.web.practice.privacy_form import Privacy
from tournament.web.practice.progress_card import ProgressCard


@pytest.mark.parametrize(
    ("fields", "text", "tone"),
    [
        ({"score": -1, "forfeited": True}, "Forfeited", "bad"),
        ({"score": 1, "opponent_forfeited": True}, "Won by forfeit", "good"),
        ({"score": 1}, "Won by 1 point", "good"),
        ({"score": -4}, "Lost by 4 points", "bad"),
        ({"score": 0}, "Draw", "soft"),
    ],
)
def test_the_result_of_a_match(fields, text, tone):
    result = MatchResult(PracticeMatch(**fields))
    assert (result.text, result.tone) == (text, tone)


@pytest.mark.parametrize(
    ("queue", "position"),
    [
        (QueueStatus(1, "", False, False), "Playing now."),
        (QueueStatus(2, "", False, False), "2nd in the queue."),
        (QueueStatus(1, "", False, True), "1st in the queue."),
        (QueueStatus(1, "", True, False), "1st in the queue, behind a tournament."),
    ],
)
def test_the_position_in_the_queue(queue, position):
    assert ProgressCard(Stub(), queue, "").position == position


@pytest.mark.parametrize(("state", "expected"), [("cancelled", True), ("done", False)])
def test_a_run_that_is_over_but_not_done_ended_early(state, expected):
    assert ProgressCard(Stub(state=state), None, "").ended_early is expected


@pytest.mark.parametrize(
    ("team", "partner", "start"),
    [
        (True, True, "These matches are public."),
        (True, False, "These matches stay private until"),
        (False, True, "The other team has agreed"),
        (False, False, "These matches are private."),
    ],
)
def test_the_privacy_as_the_requesting_team_sees_it(team, partner, start):
    practice = Stub(is_public=team and partner, team_publishes=team, partner_publishes=partner)
    assert Privacy(practice, is_requester=True).text.startswith(start)
