"""Benchmark of the time to render a match as a GIF, and of the GIF's size.

python -m benchmarks.gif
"""

from __future__ import annotations

import random
import sys
from time import perf_counter
from typing import Any

from pacman_engine.layout import load_layout
from pacman_engine.match.replay import Replay
from pacman_engine.render import render_gif, sprites, text_drawing, walls
from pacman_engine.rules import MODERN, legal_actions, successor
from pacman_engine.state import State
from tests.pacman_engine.random_games import recorded

MOVES = 1200
ROUNDS = 3
MAX_SECONDS, MAX_KILOBYTES = 1.5, 600


def random_walk_match(layout_name: str, seed: int, length: int = MOVES) -> Replay:
    """Return the replay of a match whose agents mostly go straight, turn at random and
    never stop.
    """
    layout, rng, actions = load_layout(layout_name), random.Random(seed), list[str]()
    state = State.initial(layout, MODERN, length)
    while len(actions) < length and not state.over:
        agent = len(actions) % 4
        moves = [action for action in legal_actions(state, agent) if action != "Stop"]
        ahead = state.agents[agent].direction
        goes_straight = ahead in moves and rng.random() < 0.8
        actions.append(ahead if goes_straight else rng.choice(moves))
        state = successor(state, agent, actions[-1])
    return recorded(state, actions, seed=f"{seed:x}", names=("Nightcrawlers", "Baseline"))


def _cold_seconds(replay: Replay) -> float:
    """Return the seconds needed to render one GIF with empty caches of sprites, walls and text."""
    sprites.draw_cell.cache_clear()
    walls.draw_wall.cache_clear()
    text_drawing.text_mask.cache_clear()
    started = perf_counter()
    render_gif(replay)
    return perf_counter() - started


def run() -> list[dict[str, Any]]:
    """Render three 1200-move matches on 32x16 layouts, and report the worst time and size."""
    matches = [random_walk_match("nightgarden", seed) for seed in range(ROUNDS)]
    gifs = [(_cold_seconds(replay), len(render_gif(replay))) for replay in matches]
    seconds, size = (max(column) for column in zip(*gifs, strict=True))
    return [
        {
            "name": "time for a GIF of 1200 moves, 32x16",
            "value": seconds,
            "unit": "s",
            "at_most": MAX_SECONDS,
        },
        {
            "name": "size of a GIF of 1200 moves, 32x16",
            "value": size / 1000,
            "unit": "kB",
            "at_most": MAX_KILOBYTES,
        },
    ]


def main() -> int:
    """Print the measurements, and return 1 if a target is missed."""
    results = run()
    for found in results:
        print(f"{found['name']}: {found['value']:.3g} {found['unit']} (<= {found['at_most']})")
    return int(any(found["value"] > found["at_most"] for found in results))


if __name__ == "__main__":
    sys.exit(main())
