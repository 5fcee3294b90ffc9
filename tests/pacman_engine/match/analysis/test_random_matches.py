"""Properties of the analysis that hold for random matches under every rule set."""

from __future__ import annotations

import pytest

from pacman_engine.layout import Layout, load_layout
from pacman_engine.match.analysis import analyse
from pacman_engine.match.analysis.loss import Loss
from pacman_engine.match.analysis.tips import TIPS
from pacman_engine.rules import Rules
from pacman_engine.teams.faults import Side
from tests.pacman_engine.match.analysis.fact_check import FactCheck, simulate
from tests.pacman_engine.match.analysis.staged_matches import losses
from tests.pacman_engine.random_games import corridor, random_replay

RULES = ("modern", "classic", "full-sight", "legacy", "points-for-kills", "classic,kill_points=2")
CROWDED = """
%%%%%%%%%%
%1o.....2%
%..o..o..%
%.%....%.%
%..o..o..%
%3.....o4%
%%%%%%%%%%
"""


def check_match(seed: int, rules: Rules, layout: Layout) -> None:
    replay = random_replay(seed, rules, 600, layout)
    analysis, (_, deaths) = analyse(replay), simulate(replay)
    assert analysis
    points = dict.fromkeys(Side, 0)
    for agent, totals, moves in analysis.rows:
        points[Side.of(agent)] += totals.delivered + totals.kills * rules.kill_points
        own = [one for one in deaths if one.agent == agent]
        assert moves["deaths"] == [one.move for one in own]
        assert moves["kills"] == [one.move for one in deaths if one.killer == agent]
        assert (totals.deaths, totals.lost) == (len(own), sum(one.lost for one in own))
        assert 0 <= totals.stuck <= totals.turns
    assert points[Side.RED] - points[Side.BLUE] == replay["score"]
    red, blue = analysis.rows[:2], analysis.rows[2:]
    for side, other in ((red, blue), (blue, red)):
        assert sum(row.totals.kills for row in side) == sum(row.totals.deaths for row in other)
    for loser, finding in analysis.findings.items():
        assert points[loser] <= points[loser.other]
        assert 0 <= finding.move <= len(replay["moves"])
        FactCheck(replay, loser).assert_true(finding.sentence)
    for side in Side:
        for loss in losses(replay, side):
            check_premises(loss)


def check_premises(loss: Loss) -> None:
    """Every premise copes with any finding of its pattern, and none assumes another rule."""
    rules = loss.history.rules
    text = " ".join(one.text for one in TIPS[loss.finding.pattern] if one.premise(loss))
    assert ("You see every" if rules.sight != "all" else "hidden") not in text
    assert rules.carries_food or "home" not in text


@pytest.mark.parametrize("rules", RULES)
def test_the_figures_add_up_and_every_sentence_is_true(rules: str):
    layouts = (corridor(), Layout.parse(CROWDED), load_layout("glowworm"))
    for seed in range(24):
        check_match(seed, Rules.named(rules), layouts[seed % len(layouts)])
