"""The playback document, the JSON from which the viewer draws a match frame by frame.

`agents` has these run-length encoded values (see `rle`) for each of the four agents: its `cell` (x
* height + y), the letter of the direction that it `faces`, whether it is a `pacman`, its `scared`
timer and how much food it is `carrying`.

`dots` and `capsules` are lists of `[cell, first frame with the item, first frame without
it]`. The agent to move at frame n is `order[n % 4]`.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from pacman_engine.digests import canonical_json
from pacman_engine.layout import bit_numbers
from pacman_engine.playback.highlights import moments, what_decided
from pacman_engine.playback.result_text import ending
from pacman_engine.playback.rle import packed
from pacman_engine.replay import LETTERS, foreign_rules, play_through
from pacman_engine.state import AGENTS, State

FILM_FORMAT = "pacman-film/1"
Film = dict[str, Any]
_TAKEN_OVER = ("red", "blue", "layout_name", "layout", "length", "digest")


def film_of(replay: Mapping[str, Any]) -> Film:
    """Build the playback document for a replay that has passed `parse_replay`.

    Raises `ReplayError` if the moves cannot be simulated.
    """
    states = list(play_through(replay))
    decided = what_decided(replay, states)
    return {
        "format": FILM_FORMAT,
        **{name: replay[name] for name in _TAKEN_OVER},
        "layout": states[0].layout.text,
        "moves": len(states) - 1,
        "order": [(replay["starter"] + turn) % AGENTS for turn in range(AGENTS)],
        "agents": [_agent(states, agent) for agent in range(AGENTS)],
        "dots": list(_stays([state.food for state in states])),
        "capsules": list(_stays([_capsules(state) for state in states])),
        "score": packed(state.score for state in states),
        "moments": [list(moment) for moment in moments(replay, states)],
        "decided": None if decided is None else {"move": decided[0], "text": list(decided[1])},
        "end": ending(replay),
        "remark": foreign_rules(replay) or "",
    }


def as_json(document: Mapping[str, Any]) -> bytes:
    """Serialise a playback document or debug log. The same match always gives the same bytes."""
    return canonical_json(document)


def _agent(states: Sequence[State], agent: int) -> dict[str, Any]:
    height, seen = states[0].layout.height, [state.agents[agent] for state in states]
    return {
        "cell": packed(one.x * height + one.y for one in seen),
        "faces": packed(LETTERS[one.direction] for one in seen),
        "pacman": packed(int(one.is_pacman) for one in seen),
        "scared": packed(one.scared for one in seen),
        "carrying": packed(one.carrying for one in seen),
    }


def _capsules(state: State) -> int:
    return sum(state.layout.bit(*cell) for cell in state.capsules)


def _stays(boards: Sequence[int]) -> Iterator[list[int]]:
    """Yield `[cell, first frame, end frame]` for each period in which a cell is set, given one
    bitboard per frame.
    """
    since: dict[int, int] = {}
    before = 0
    for frame, board in enumerate([*boards, 0]):
        for cell in bit_numbers(before ^ board):
            if cell in since:
                yield [cell, since.pop(cell), frame]
            else:
                since[cell] = frame
        before = board
