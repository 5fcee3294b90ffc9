"""Tests for the cards of an agent error and of a check's steps."""

import pytest

from tournament.web.common.check_steps import CheckSteps
from tournament.web.common.failure_card import MAX_HEADLINE, FailureCard

OWN = {"file": "myTeam.py", "line": 7, "code": "  act()\n", "own": True}
ENGINE = {"file": "game.py", "line": 90, "code": "call()", "own": False}


def test_the_card_has_the_variables_of_the_teams_line_and_the_agent_of_an_illegal_action():
    own = {**OWN, "variables": [{"name": "food", "value": "[]"}]}
    assert FailureCard({"kind": "crash", "traceback": [own, ENGINE]}).variables == ["food = []"]
    assert FailureCard({"kind": "crash", "traceback": [OWN]}).variables == []
    assert "2" in FailureCard({"kind": "illegal", "agent": 2, "move": 7}).summary


def test_a_long_message_is_shortened_and_repeated_in_full():
    message = "x" * (MAX_HEADLINE + 1)
    card = FailureCard({"kind": "crash", "message": message})
    assert len(card.headline) == MAX_HEADLINE
    assert (card.has_details, card.long_message) == (True, message)


@pytest.mark.parametrize(
    ("frames", "location", "code", "has_details"),
    [
        ([], "stored place", "", False),
        ([OWN], "myTeam.py, line 7", "act()", False),
        ([ENGINE], "stored place", "", True),
        ([OWN, ENGINE], "myTeam.py, line 7", "act()", True),
    ],
)
def test_the_traceback_is_shown_if_it_adds_to_the_location(frames, location, code, has_details):
    card = FailureCard({"kind": "crash", "traceback": frames}, place="stored place")
    assert (card.location, card.code, card.has_details) == (location, code, has_details)


@pytest.mark.parametrize(
    ("states", "summary"),
    [
        (["waiting", "waiting"], "Check"),
        (["passed", "running"], "Check is at step 2 of 2: Play"),
        (["failed", "skipped"], "Check failed at step 1 of 2: Load"),
        (["passed", "passed"], "Check passed all 2 steps"),
    ],
)
def test_the_summary_of_a_check(states, summary):
    steps = [{"title": "Load", "state": states[0]}, {"title": "Play", "state": states[1]}]
    assert CheckSteps(steps).summary == summary
