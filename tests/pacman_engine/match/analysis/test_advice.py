"""The sentence about a loss names its real cause, and its tip fits the rules."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from pacman_engine.match.analysis import Finding, Pattern, finding_of, tips
from pacman_engine.match.analysis.series import FindingTally
from pacman_engine.rules import Rules
from pacman_engine.rules.options import PRESETS
from pacman_engine.teams.faults import Side
from pacman_engine.trials import ladder
from tests.pacman_engine.match.analysis.fact_check import FactCheck
from tests.pacman_engine.match.playback import scripted_replays

# The moves of two matches that students' teams lost as red.
LOSSES = json.loads((Path(__file__).parents[3] / "data" / "student_losses.json").read_text())
RING = """
%%%%%%%%%%%%%%%%%%%%
%3%....... 2.....%4%
%%%.%%%%% %%%%%%.%%%
%%%......1 ......%%%
%%%%%%%%%%%%%%%%%%%%
%..................%
%%%%%%%%%%%%%%%%%%%%
"""
ONLY_WITH_CARRYING = (Pattern.EATEN_WITH_FOOD, Pattern.UNDELIVERED, Pattern.SMALL_LOADS)


def checked_finding(replay):
    finding = finding_of(replay, Side.RED)
    if finding:
        FactCheck(replay, Side.RED).assert_true(finding.sentence)
    return finding


def test_dropped_food_comes_before_invaders_that_were_never_caught():
    finding = checked_finding(LOSSES["dropped"])
    assert finding.pattern is Pattern.EATEN_WITH_FOOD
    assert "19 food" in finding.sentence


def test_a_stand_off_names_the_ghost_and_not_an_invader_behind_the_agent():
    assert "stand-off with agent 3" in checked_finding(LOSSES["standoff"]).sentence


def chase(rules, monkeypatch, ghost):
    """Blue's agent 1 runs through red's half on the upper row, and home on the lower one."""
    monkeypatch.setattr(scripted_replays, "BOARD", RING)
    return scripted_replays.match({0: ghost, 1: "W" * 8 + "SS" + "E" * 7}, rules=rules)


@pytest.mark.parametrize("rules", ["modern", "points-for-kills"])
def test_following_an_invader_without_catching_it_is_named(rules, monkeypatch):
    finding = checked_finding(chase(rules, monkeypatch, "--NN" + "W" * 6 + "SS" + "E" * 5))
    assert finding.pattern is Pattern.FOLLOWING
    assert finding.tip == tips.INTERCEPT.text


def test_a_ghost_that_never_came_near_has_not_followed(monkeypatch):
    replay = chase("modern", monkeypatch, "EEEEEEE")
    assert checked_finding(replay).pattern is not Pattern.FOLLOWING


def test_over_several_matches_weak_defence_comes_last_too():
    tally = FindingTally()
    assert tally.main() is None
    costs = [
        (Pattern.WEAK_DEFENCE, 50),
        (Pattern.STUCK, 4),
        (Pattern.STUCK, 6),
        (Pattern.CAPSULES, 9),
    ]
    for number, (pattern, cost) in enumerate(costs):
        tally.add(Finding(pattern, "", 0, cost), number)
    main = tally.main()
    assert (main.example.pattern, main.matches, main.match) == (Pattern.STUCK, 2, 2)


@pytest.mark.parametrize("rules", [*map(Rules.named, PRESETS)], ids=list(PRESETS))
def test_no_text_assumes_a_rule_that_the_game_lacks(rules):
    patterns = [one for one in Pattern if rules.carries_food or one not in ONLY_WITH_CARRYING]
    shown = (tip for one in patterns for tip in tips.TIPS[one])
    advice = [tip.text for tip in shown if rules.carries_food or tip is not tips.CARRY_HOME]
    weaknesses = [ladder.tip(one, rules) for one in ladder.LADDER]
    descriptions = [ladder.descriptions(rules)[name] for name in ladder.LADDER]
    assert all(weaknesses)
    text = " ".join([*advice, *weaknesses, *descriptions]).lower()
    assert any(word in text for word in ("home", "carr", "load")) == rules.carries_food


@pytest.mark.parametrize("rules", ["modern", "legacy"])
def test_the_ladder_has_no_replay_and_so_describes_only_the_opponent(rules):
    for name in ladder.LADDER:
        sentences = ladder.tip(name, Rules.named(rules)).split(". ")
        assert all(one.startswith(("It ", "Its ")) for one in sentences), name


def test_over_several_matches_the_example_has_the_usual_cause_and_not_a_costly_rare_one():
    tally = FindingTally()
    for number, (tip, cost) in enumerate([("usual", 3), ("rare", 30), ("usual", 5), ("", 9)]):
        tally.add(Finding(Pattern.UNDELIVERED, "", 0, cost, tip), number)
    main = tally.main()
    assert (main.example.tip, main.matches, main.match) == ("usual", 4, 2)
