"""Tests for detecting layouts that parse but are unwinnable or unfair."""

from __future__ import annotations

import pytest

from pacman_engine.layout import Layout, layout_names, load_layout
from pacman_engine.layouts.flaws import find_flaws

FAIR = """
%%%%%%%%%%
%3 .  . 4%
%  .  .  %
%1 .  . 2%
%%%%%%%%%%
"""


@pytest.mark.parametrize("name", [*layout_names(), "RANDOM7"])
def test_built_in_layouts_have_no_flaws(name):
    assert list(find_flaws(load_layout(name))) == []


def test_start_positions_may_be_mirrored_or_rotated():
    assert list(find_flaws(Layout.parse(FAIR))) == []
    turned = FAIR.replace("4", "x").replace("2", "4").replace("x", "2")
    assert list(find_flaws(Layout.parse(turned))) == []


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (FAIR.replace(" .  . ", "    . "), "There is no food in the left half."),
        (
            FAIR.replace(".  .", ".%%."),
            "There is no path from start position 1 (line 4, column 2) and 3 (line 2, column 2) "
            "to any food in the right half.",
        ),
        (
            FAIR.replace("%3 .  . 4%\n%  .  .  %", "%3%.  .%4%\n%%%.  .%%%"),
            "There is no path from start position 3 (line 2, column 2) to any food in the right",
        ),
    ],
)
def test_a_layout_on_which_a_side_cannot_win_is_unplayable(text, expected):
    assert any(flaw.startswith(expected) for flaw in find_flaws(Layout.parse(text)).unplayable)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (
            FAIR.replace("%1 .", "%1 o"),
            (
                "The two halves are not symmetric: line 4, column 4 is a capsule, but its "
                "counterpart at line 4, column 7 is food."
            ),
        ),
        (
            FAIR.replace("%1 .", "%1%.").replace("%  .", "%.%."),
            (
                "The two halves are not symmetric: line 3, column 2 is food, but its counterpart "
                "at line 3, column 9 is empty. In total, 3 pairs"
            ),
        ),
        (
            "%%%%%%%%%%%%\n%1. %..%. 2%\n%3 .%%%%. 4%\n%          %\n%%%%%%%%%%%%",
            "2 pieces of food cannot be reached by the attacking team (see line 2, column 6).",
        ),
        ("%%%%%%%\n%1. .2%\n%3   4%\n%%%%%%%", "The layout has 7 columns, so one half is wider"),
    ],
)
def test_an_unfair_layout_is_reported_but_playable(text, expected):
    found = find_flaws(Layout.parse(text))
    assert found.unplayable == []
    assert any(flaw.startswith(expected) for flaw in found.unfair)
