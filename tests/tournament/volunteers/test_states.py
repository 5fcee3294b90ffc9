"""Tests that the models' state choices mirror BOINC's states and have distinct labels."""

from __future__ import annotations

import pytest

from pymw_bridge.boinc import states as boinc
from tournament.volunteers import states

NAMES = [
    "ServerState",
    "Outcome",
    "ValidateState",
    "ClientState",
    "AssimilateState",
    "FileDeleteState",
    "Reach",
]


@pytest.mark.parametrize("name", NAMES)
def test_every_boinc_state_is_a_choice_with_a_distinct_label(name):
    ours, theirs = getattr(states, name), getattr(boinc, name)
    assert {one.name: one.value for one in ours} == {one.name: one.value for one in theirs}
    assert len(set(ours.labels)) == len(theirs)
