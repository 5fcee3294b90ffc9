"""Tests for the order of trial matches and for the level that their results give."""

from __future__ import annotations

import random

import pytest

from pacman_engine.layout import layout_names, load_layout
from pacman_engine.match.game import Game
from pacman_engine.trials.ladder import LADDER, STRATEGIES, label
from pacman_engine.trials.plan import (
    Change,
    Level,
    builtin_ladder,
    changes,
    new_trial,
    next_match,
    with_result,
)
from pacman_engine.trials.records import CLEAR_LEAD, MAX_MATCHES, Verdict, records_of, result_of
from tests.pacman_engine.trials.trial_results import (
    ended,
    finished_trial,
    released_trial,
    trial_after,
)

LABELS = [*map(label, LADDER), None]


@pytest.mark.parametrize(
    ("scripts", "beats", "next_step", "is_minimum"),
    [
        ("W W W W W W W W", 8, 8, False),
        ("", 0, 0, False),
        ("D D", 0, 0, False),
        ("WWL DDDW", 2, 2, False),
        ("W L L L L W", 2, 1, False),
        ("W WL", 1, 1, False),
        ("W WL LW", 2, 1, False),
        ("W ? W", 2, 1, True),
    ],
)
def test_the_level_counts_the_records(scripts, beats, next_step, is_minimum):
    level = Level(**finished_trial(scripts)["level"])
    assert level == Level(beats, 8, LABELS[next_step], True, is_minimum)


def test_matches_are_spent_where_the_record_is_close():
    counts = [len(one.matches) for one in records_of(finished_trial("W WWWL WL"))]
    assert CLEAR_LEAD == counts[0] == counts[-1] < counts[1] < counts[2] <= MAX_MATCHES


def test_there_is_a_level_after_one_match():
    assert new_trial()["level"] is None
    assert trial_after("L")["level"]["beats"] == 0
    level = Level(**trial_after("W")["level"])
    assert (level.beats, level.is_final) == (1, False)


def test_a_trial_starts_near_the_previous_level():
    trial = new_trial(expected_level=6)
    assert [trial_after(results, trial)["level"]["beats"] for results in ("W", "WW")] == [5, 6]
    assert trial_after("L", trial)["level"]["beats"] == 0
    assert trial_after("LW", trial)["level"]["beats"] == 4


def test_a_forfeit_is_a_loss_whatever_the_score():
    assert result_of({"score": 9, "fault": {"kind": "final"}}) == -1


@pytest.mark.parametrize("seed", range(5))
def test_the_final_level_depends_neither_on_the_start_nor_on_the_teams_speed(seed):
    def final(trial, seconds):
        while match := next_match(trial):
            setup = [match[key] for key in ("opponent", "board", "side", "seed")]
            letter = random.Random(f"{seed} {setup}").choice("WWDL")
            trial = with_result(trial, {**ended(match, letter), "seconds": seconds})
        return trial["level"], [str(record) for record in records_of(trial)]

    assert final(new_trial(), 0.1) == final(new_trial(expected_level=4 + seed), 480.0)


@pytest.mark.parametrize("count", [1, 2, 3, 12])
def test_a_close_record_covers_each_layout_from_both_sides(count):
    names = layout_names()[:count]
    trial = finished_trial("WWLL" * 5 + "WWWW", new_trial([load_layout(name) for name in names]))
    played = {(match["board"], match["side"]) for match in records_of(trial)[0].matches}
    assert played == {(name, side) for name in names for side in ("red", "blue")}


def test_the_ladder_is_in_the_order_of_all_built_in_opponents():
    assert list(LADDER) == [name for name in STRATEGIES if name in LADDER]


def test_levels_are_comparable_until_the_opponents_or_the_game_change():
    ladder, longer = builtin_ladder(), Game(length=2000).document()
    assert changes(new_trial(), new_trial(ladder=ladder[::-1], expected_level=5)) == []
    assert changes(new_trial(), new_trial(ladder=ladder[1:])) == [Change.LADDER]
    assert changes(new_trial(), new_trial(game=longer)) == [Change.GAME]
    assert changes(new_trial(), new_trial([load_layout("meadow")])) == [Change.GAME]


@pytest.mark.parametrize(
    ("results", "verdict"),
    [("WW", Verdict.BEATEN), ("WLWLW", Verdict.BEATEN), ("WLWLD", Verdict.NOT_BEATEN)],
)
def test_the_short_records_of_earlier_releases_keep_their_verdicts(results, verdict):
    trial = new_trial()
    matches = [ended(next_match(trial), letter) for letter in results]
    assert records_of({**trial, "matches": matches})[0].verdict == verdict


def test_a_trial_that_an_earlier_release_began_on_its_ladder_is_finished():
    old = [{"opponent": name, "label": label(name)} for name in ("wanderer", "greedy")]
    begun = trial_after("W W s", new_trial(ladder=old))
    trial = finished_trial("W W", {k: v for k, v in begun.items() if k not in ("start", "seed")})
    assert Level(**trial["level"]) == Level(2, 2, None, True, False)


def test_a_trial_of_an_earlier_release_plays_its_own_matches():
    trial = trial_after("WLWL", released_trial())
    assert [match["score"] for match in trial["matches"]] == [5, -5, 5, -5]
    assert "level" not in trial
