"""Tests for the value of a match, the estimate of strength, and the opponents that it counts."""

from __future__ import annotations

import random
from dataclasses import replace

import pytest

from pacman_engine.trials.records import Record, result_of
from pacman_engine.trials.strength import beaten_opponents, expected_values, value_of

SCORES = {"W": 99, "w": 1, "D": 0, "l": -1, "L": -99}


def played(score, board="fireflies", **more):
    return {"board": board, "score": score, "end": "length", "fault": None, **more}


def records(scripts):
    """Each word has the matches against one opponent: small letters are narrow, and - is none."""
    letters = {
        **{key: played(score) for key, score in SCORES.items()},
        "?": played(None, end="given up"),
    }
    return [
        Record(str(step), "", [letters[one] for one in word.strip("-")], None)
        for step, word in enumerate(scripts.split())
    ]


def test_a_forfeit_is_a_full_loss_whatever_the_score():
    forfeit = played(9, fault={"kind": "final"})
    assert result_of(forfeit) == value_of(forfeit) == -1
    assert value_of(played(1, end="fault")) == 1


@pytest.mark.parametrize(
    ("board", "score", "value"),
    [
        ("fireflies", 0, 0),
        ("fireflies", 10, 0.625),
        ("fireflies", -10, -0.625),
        ("fireflies", 40, 1),
        ("glowworm", 6, 0.8125),
        ("glowworm", 900, 1),
    ],
)
def test_a_margin_counts_by_the_layouts_food_and_up_to_a_limit(board, score, value):
    assert value_of(played(score, board)) == pytest.approx(value)


def test_a_layout_with_hardly_any_food_has_a_value_too():
    assert value_of(played(1, "own", layout="%%%%%%\n%1. 2%\n%3  4%\n%%%%%%")) == 1


@pytest.mark.parametrize(
    ("scripts", "values"),
    [
        ("- - -", [0, 0, 0]),
        ("WWWL", [0.5]),
        # One result says nothing about the slope, so the usual one applies.
        ("- D -", [0.77, 0, -0.77]),
        ("D ? -", [0, -0.77, -1.54]),
        # Two points of weight 1/2 give a slope of (1 + 0.25 * 0.77) / (1 + 0.25), or its opposite.
        (f"{'W' * 10} - {'L' * 10}", [0.977, 0, -0.977]),
        (f"{'L' * 10} - {'W' * 10}", [-0.823, 0, 0.823]),
        # With weights 1/2 and 1/6, the line passes through 1/2 at -1/2, with a slope of 0.9233.
        (f"{'W' * 10} LL", [0.9808, -0.9042]),
    ],
)
def test_the_expected_values_lie_between_the_line_and_the_records(scripts, values):
    assert expected_values(records(scripts)) == pytest.approx(values, abs=1e-4)


@pytest.mark.parametrize(
    ("scripts", "beaten"),
    [
        ("W - - -", "0"),
        ("- - - W", "3"),
        ("WW WW WW LL", "012"),
        ("WW WW WW WW WW WW WW ll", "0123456"),
        ("DD DD", ""),
        ("LL LL LL LL LL LL LL ww", "7"),
        ("LL LL LL LL LL wwwwL", "5"),
        ("LL LL LL LL LL wwwL", ""),
        ("WW Wll WW WW", "023"),
        ("WL WL WL WL", "01"),
        ("WL WL WL wLw", "03"),
        ("WL WL WL ww", "03"),
        ("wL wL WWWlll wL", "02"),
        ("WL ? - - -", ""),
        ("WW WW lllwll llwll wDll l L wL", "01"),
    ],
)
def test_the_estimate_decides_wherever_the_records_allow(scripts, beaten):
    assert "".join(beaten_opponents(records(scripts))) == beaten


@pytest.mark.parametrize("seed", range(4))
def test_an_even_record_is_ticked_only_if_the_estimate_favours_the_team(seed):
    source, even_ticks = random.Random(seed), 0
    for _ in range(150):
        words = (source.choices("WwDlL", k=source.randint(1, 4)) for _ in range(8))
        played = records(" ".join(map("".join, words)))
        beaten = beaten_opponents(played)
        for record, value in zip(played, expected_values(played), strict=True):
            if record.opponent in beaten:
                assert record.lead > 0 or (record.lead == 0 and value > 0)
                even_ticks += record.lead == 0
            else:
                assert not record.must_be_beaten
    assert even_ticks


@pytest.mark.parametrize(("script", "label"), [("WWWDLLL", "even"), ("DD", "not beaten")])
def test_a_record_without_a_tick_is_even_only_with_a_win(script, label):
    assert replace(records(script)[0], is_counted=False).verdict == label
