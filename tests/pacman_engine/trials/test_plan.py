"""Tests for the order of trial matches and for the level that their results give."""

from __future__ import annotations

import random

import pytest

from pacman_engine.layout import load_layout
from pacman_engine.trials.ladder import LADDER
from pacman_engine.trials.plan import Level, new_trial, next_match, result_of
from tests.pacman_engine.trials.trial_results import released_trial, trial_after


@pytest.mark.parametrize(
    ("results", "beats", "next_opponent", "is_minimum"),
    [
        ("WW" * 8, 8, None, False),
        ("LL LL LL", 0, "Wanderer", False),
        ("DDDDD WLWLD LDL", 0, "Wanderer", False),
        ("WLWLW DDDDW LL LL LL", 2, "Greedy", False),
        ("WW LL LL WW LL LL WW LL", 3, "Baseline", False),
        ("ss", 0, "Wanderer", True),
        ("WW LsL", 1, "Baseline", True),
        ("WW ?", 1, "Baseline", True),
        ("ww" * 6, 6, "Tactician", True),
    ],
)
def test_a_trial_ends_with_the_match_that_decides_it(results, beats, next_opponent, is_minimum):
    trial = trial_after(results)
    assert next_match(trial) is None
    assert Level(**trial["level"]) == Level(beats, 8, next_opponent, True, is_minimum)


def test_there_is_a_level_once_the_first_opponent_is_decided():
    assert trial_after("WL")["level"] is None
    level = Level(**trial_after("WW")["level"])
    assert (level.beats, level.is_final) == (1, False)


def test_a_forfeit_is_a_loss_whatever_the_score():
    assert result_of({"score": 9, "fault": {"kind": "final"}}) == -1


def test_any_results_climb_the_ladder_in_order_on_the_same_matches():
    rng, conditions = random.Random(1), {}
    for _ in range(100):
        trial = new_trial()
        while next_match(trial):
            trial = trial_after(rng.choice("WWDL"), trial)
        leads = {}
        for match in trial["matches"]:
            leads[match["opponent"]] = leads.get(match["opponent"], 0) + result_of(match)
            setup = match["opponent"], match["board"], match["side"]
            assert conditions.setdefault(match["seed"], setup) == setup
        assert list(leads) == list(LADDER)[: len(leads)]
        assert trial["level"]["beats"] == sum(lead > 0 for lead in leads.values())
    assert len(conditions) == 40


@pytest.mark.parametrize("names", [["meadow"], ["meadow", "harbour"]])
def test_each_layout_of_a_course_is_played_from_both_sides(names):
    trial = trial_after("LL LL LL", new_trial([load_layout(name) for name in names]))
    played = {(match["board"], match["side"]) for match in trial["matches"]}
    assert played == {(name, side) for name in names for side in ("red", "blue")}


def test_a_trial_of_an_earlier_release_plays_its_own_matches():
    trial = trial_after("WLWL", released_trial())
    assert [match["score"] for match in trial["matches"]] == [5, -5, 5, -5]
    assert "level" not in trial
