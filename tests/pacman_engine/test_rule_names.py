"""Tests for the names of rule sets."""

from __future__ import annotations

import copy
import itertools
import pickle

import pytest

from pacman_engine.rules import CLASSIC, MODERN, Rules, UnknownRules, text
from pacman_engine.rules.options import MAX_RULES_NAME_LENGTH, OPTIONS, PRESETS


def every_rule_set():
    values = [(one.values[0], *one.values[-2:]) for one in OPTIONS.values()]
    for base, *chosen in itertools.product((CLASSIC, MODERN), *map(set, values)):
        yield base.changed(dict(zip(OPTIONS, chosen, strict=True)))


@pytest.mark.parametrize(
    ("typed", "name"),
    [
        (" Full_Sight ", "full-sight"),
        ("classic,distances=none,sight=all", "full-sight"),
        ("full-sight, forfeit-points = 100", "mini-contest"),
        ("legacy food=returned", "classic"),
        ("modern,kill_points=007,", "modern,kill_points=7"),
        ("exact-distances,sight=5", "classic,distances=exact"),
        ("modern,food=EATEN_LEGACY,sight=all", "modern,sight=all,food=eaten-legacy"),
    ],
)
def test_the_same_rules_have_one_name_however_they_are_typed(typed, name):
    assert Rules.named(typed).name == name


@pytest.mark.parametrize(
    ("typed", "message"),
    [
        ("", "no rule set named ''"),
        ("sight=all", "classic,sight=all"),
        ("classic,flags=2", "no rule option named 'flags'. Choose sight"),
        ("classic,sight=7", "sight must be 5 or all"),
        ("classic,sight is all", "sight must be 5 or all"),
        ("classic,distances=far", "noisy, exact or none"),
        ("classic,sight", "sight must be 5 or all"),
        ("classic,kill_points=-3", "whole number from 0"),
        ("classic,kill_points=2.5", "whole number from 0"),
        ("classic,kill_points=\N{SUPERSCRIPT TWO}", "whole number from 0"),
        (f"classic,kill_points={'9' * 5000}", "whole number from 0"),
        ("classic,forfeit_points=0", "whole number from 1 to 1000"),
        ("classic,sight=all,sight=5", "given twice"),
    ],
    ids=lambda value: value[:30].encode("ascii", "replace").decode(),
)
def test_an_unknown_option_or_value_is_refused_with_the_valid_ones(typed, message):
    with pytest.raises(UnknownRules, match=message):
        Rules.named(typed)


def test_every_rule_set_has_its_own_name_and_title():
    found = list(every_rule_set())
    assert all(Rules.named(rules.name) == rules for rules in found)
    assert max(len(rules.name) for rules in found) < MAX_RULES_NAME_LENGTH
    assert len({text.title(rules) for rules in found}) == len(found)


def test_the_presets_never_change_because_replays_store_only_their_names():
    assert {name: (Rules.named(name).base, Rules.named(name).changes) for name in PRESETS} == {
        "modern": ("modern", {}),
        "classic": ("classic", {}),
        "full-sight": ("classic", {"sight": "all", "distances": "none"}),
        "mini-contest": ("classic", {"sight": "all", "distances": "none", "forfeit_points": 100}),
        "exact-distances": ("classic", {"sight": "all", "distances": "exact"}),
        "points-for-kills": ("classic", {"food": "eaten", "kill_points": 3, "starter": "red"}),
        "legacy": ("classic", {"food": "eaten-legacy"}),
    }


def test_rules_in_a_pickle_of_an_earlier_release_load():
    earlier = (
        b"\x80\x02cpacman_engine.rules\nRules\n)\x81]("
        b"X\x07\x00\x00\x00classic\x88\x88\x89\x89K(K\x02K\x05eb."
    )
    assert pickle.loads(earlier) == CLASSIC
    rules = Rules.named("points-for-kills")
    assert pickle.loads(pickle.dumps(rules)) == copy.deepcopy(rules) == rules


@pytest.mark.parametrize("base", ["classic", "modern"])
def test_a_changed_rule_set_keeps_the_flags_of_its_base(base):
    rules = Rules.named(base).changed({"starter": "red"})
    assert rules.credits_own_food == rules.middle_capsule_is_red == (base == "classic")
    assert rules.keeps_all_added == rules.registers_team == (base == "modern")
    assert (rules.first_agent(1), Rules.named(base).first_agent(1)) == (0, 1)
