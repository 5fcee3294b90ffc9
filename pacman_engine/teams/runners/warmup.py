"""Short warm-up matches that are played while the sandbox's runtime image is built.

The image is a snapshot of the interpreter's memory. Warming up specialises the bytecode and fills
caches, so real matches start from that faster state. Nothing from the warm-up team or its layouts
remains in the image.
"""

from __future__ import annotations

import random
import sys
from typing import Any

from pacman_engine.distances import distances_of
from pacman_engine.layout import Layout, load_layout
from pacman_engine.observation import match_noise, observe
from pacman_engine.rules import CLASSIC, MODERN, Rules, successor
from pacman_engine.state import AGENTS, State
from pacman_engine.teams.runners.rpc_server import TeamServer
from pacman_engine.teams.runners.wire import observation_message, state_message

MOVES = 60
MAIN = "rehearsal.py"
TEAM = b"from baselineTeam import createTeam\n"
_LAYOUTS = ("RANDOM1", "RANDOM2")  # Generated mazes, so cached data favours no real layout.


def warm_up(folder: str) -> None:
    """Play the baseline team in `folder` against itself, through the same code as real teams."""
    random_state, finders = random.getstate(), sys.meta_path[:]
    for name in _LAYOUTS:
        for rules in (CLASSIC, MODERN):
            _play(folder, load_layout(name), rules)
    random.setstate(random_state)
    distances_of.cache_clear()
    sys.modules.pop(MAIN.removesuffix(".py"))
    sys.path[:], sys.meta_path[:] = [], finders
    sys.path_importer_cache.clear()


def _play(folder: str, layout: Layout, rules: Rules) -> None:
    state = State.initial(layout, rules, MOVES)
    guests = [_guest(folder, layout, rules, red) for red in (True, False)]
    for agent in range(AGENTS):
        _ask(guests[agent % 2], ["start", agent, state_message(state)])
    for move in range(MOVES):
        agent = move % AGENTS
        seen = observation_message(observe(state, agent, match_noise("5eed", move, agent)))
        state = successor(state, agent, _ask(guests[agent % 2], ["act", agent, seen]))


def _guest(folder: str, layout: Layout, rules: Rules, red: bool) -> TeamServer:
    guest = TeamServer(folder)
    setup = {
        "main": MAIN,
        "red": red,
        "layout": layout.text,
        "layout_name": layout.name,
        "rules": rules.name,
        "options": {},
        "random_key": "rehearsal",
    }
    sys.modules.pop(MAIN.removesuffix(".py"), None)
    _ask(guest, ["load", setup])
    _ask(guest, ["create"])
    return guest


def _ask(guest: TeamServer, request: list[Any]) -> Any:
    reply = guest.reply(request)
    if "fault" in reply:
        raise RuntimeError(f"The warm-up match failed: {reply['fault']}")
    return reply["ok"]
