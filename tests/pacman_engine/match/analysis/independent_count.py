"""A count of a replay's figures that imports nothing from the analysis."""

from collections import Counter
from itertools import pairwise

from tests.pacman_engine.match.analysis.fact_check import simulate


def count_side(replay, side):
    """Return a side's figures, its visits by cell, and its deaths by cell."""
    states, deaths = simulate(replay)
    own, figures, visits = (0, 2) if side == "red" else (1, 3), Counter(), Counter()
    for move, (before, after) in enumerate(pairwise(states), 1):
        mover = (replay["starter"] + move - 1) % 4
        if after.rules.carries_food:
            scored = after.agents[mover].returned - before.agents[mover].returned
        else:
            scored = (before.food & ~after.food).bit_count()
        if mover not in own:
            figures["food_conceded"] += scored
            continue
        ends = [one.cell for one in deaths if (one.move, one.agent) == (move, mover)]
        x, _ = ends[0] if ends else after.agents[mover].cell
        visits[after.agents[mover].cell] += 1
        figures["turns"] += 1
        figures["attack_turns"] += after.layout.is_red(x) != (side == "red")
        figures["food_delivered"] += scored
        figures["trips"] += bool(scored) and after.rules.carries_food
        figures["capsules"] += len(before.capsules) - len(after.capsules)
    died = [one for one in deaths if one.agent in own]
    figures["deaths"], figures["kills"] = len(died), len(deaths) - len(died)
    figures["food_lost"] = sum(one.lost for one in died)
    return figures, visits, Counter(one.cell for one in died)
