"""The sentence about a lost match names the weakness that was planted in the team."""

from __future__ import annotations

from itertools import count, cycle, islice

from pacman_engine.match.analysis import analyse
from pacman_engine.match.replay import Replay, Winner
from pacman_engine.teams.faults import Side
from tests.pacman_engine.match.analysis.fact_check import FactCheck
from tests.pacman_engine.match.analysis.planted_teams import WEAKNESSES, play_variant

# The thresholds were chosen on other layouts and seeds. Do not tune them on these.
LAYOUTS = ("nightgarden", "twin-lanterns", "hourglass", "fireflies", "RANDOM300")
OPPONENTS = ("greedy", "pathfinder", "homebound", "baseline")


def next_loss(code: str, seeds: count[int]) -> tuple[Replay, Side]:
    for seed in islice(seeds, 40):
        opponent, layout = OPPONENTS[seed // 2 % len(OPPONENTS)], LAYOUTS[seed % len(LAYOUTS)]
        replay, side = play_variant(code, opponent, layout, seed)
        if str(Winner.by_score(replay["score"])) == str(side.other):
            return replay, side
    raise AssertionError("The team never loses.")


def test_the_planted_weakness_is_named_in_16_of_20_losses_and_no_sentence_is_false():
    seeds, missed = count(), []
    for name, (code, patterns) in islice(cycle(WEAKNESSES.items()), 20):
        replay, side = next_loss(code, seeds)
        analysis = analyse(replay)
        assert analysis
        assert not replay["faults"]
        finding = analysis.findings.get(side)
        if finding:
            FactCheck(replay, side).assert_true(finding.sentence)
        if not finding or finding.pattern not in patterns:
            missed.append((name, finding))
    print(missed)
    assert len(missed) <= 4, missed
