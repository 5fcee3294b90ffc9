"""The marking schemes of six real courses as course files, with results and their known marks.

Pairings have three matches, so 28 wins in 49 matches are played as the same rate, 12 in 21.
"""

from collections.abc import Callable
from typing import NamedTuple

import pytest

from tests.live_site import ROOT

EXAMPLES = ROOT / "examples" / "courses"
RANKS = '[[marks.parts]]\nmeasure = "rank"\n'
QUALIFIER = """
name = "Qualifier"
format = "baselines"
rounds = 7
baselines = ["baseline"]
marks.parts = [{ measure = "matches", baseline = "baseline", win = 1, draw = 0, steps = [[65, 3]] }]
"""
KNOCKOUT = f'format = "knockout"\n{RANKS}steps = [[32, 3], [16, 4], [8, 5], [4, 6], [2, 7], [1, 8]]'


class Case(NamedTuple):
    file: str
    teams: int
    script: Callable[[str, str], str]
    marks: dict[str, str]

    @property
    def names(self):
        return [f"T{number:02}" for number in range(1, self.teams + 1)]


def example(name):
    return (EXAMPLES / f"{name}.toml").read_text("utf-8")


def in_order(_team, _opponent):
    return "W"


def win_rates(team, baseline):
    """T04 wins more matches than T03, but T03 has the higher average score."""
    order = ["wanderer", "baseline", "homebound", "tactician"].index(baseline.lower())
    wins = {"T03": (24, 17, 13, 12), "T04": (24, 24, 12, 12)}.get(team, (24,) * 4)[order]
    return (("W" if team == "T04" else "B") * wins).ljust(24, "L")


def curve(team, baseline):
    """T02 and T03 have the same record, but win different numbers of pairings."""
    letters = {
        "T01": "W" * 24 + "DLL",
        "T02": "W" * 19 + "DD" + "L" * 6,
        "T03": "WWL" * 6 + "WWD" * 2 + "WWW",
        "T04": "WLL" * 9,
    }[team]
    start = 9 * ["baseline", "homebound", "tactician"].index(baseline.lower())
    return letters[start : start + 9]


def clear_wins(team, opponent):
    clear, narrow = "W" * 12 + "L" * 9, "W" * 11 + "L" * 10
    if opponent.lower() == "baseline":
        return clear if team == "T01" else narrow
    if team > "T02" or opponent in ("T02", "T14", "T15", "T16"):
        return narrow
    return clear if opponent < "T14" else "L" * 12 + "W" * 9


def qualifier(team, _baseline):
    return "X" + ("W" * 12 + "D" * 8 if team == "T33" else "W" * 13 + "L" * 7)


CASES = [
    pytest.param(
        Case(f'{RANKS}lines = [[1, 1], ["last", 0]]', 21, in_order, {"T05": "0.80"}), id="place"
    ),
    pytest.param(
        Case(
            f"{RANKS}steps = [[1, 2], [2, 1.5], [3, 1]]",
            4,
            in_order,
            {"T02": "1.50", "T04": "0.00"},
        ),
        id="prizes",
    ),
    pytest.param(
        Case(example("win-rates"), 4, win_rates, {"T03": "3.00", "T04": "2.00"}), id="win-rates"
    ),
    pytest.param(
        Case(
            example("curve"),
            4,
            curve,
            {"T01": "17.00", "T02": "12.40", "T03": "12.40", "T04": "2.92"},
        ),
        id="curve",
    ),
    pytest.param(
        Case(example("clear-wins"), 21, clear_wins, {"T01": "31.67", "T02": "0.00"}),
        id="clear-wins",
    ),
    pytest.param(
        Case(QUALIFIER, 33, qualifier, {"T01": "3.00", "T33": "0.00"}),
        id="qualifier",
    ),
    pytest.param(Case(KNOCKOUT, 32, in_order, {"T01": "8.00"}), id="knockout"),
]
