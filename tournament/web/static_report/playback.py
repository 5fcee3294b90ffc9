"""A faster way to build the playback document of a stored replay, for reports with many matches.

`pacman_engine.playback.build_playback` examines every agent in every frame. This module returns the
same document, but examines only the frames in which something changes.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Sequence
from itertools import compress, count, islice, pairwise
from operator import attrgetter, is_not, itemgetter, ne, sub
from typing import Any

from pacman_engine.layout import bit_numbers
from pacman_engine.playback import Playback, build_playback
from pacman_engine.playback.highlights import Highlight, deciding_move, find_highlights
from pacman_engine.playback.result_text import describe_ending
from pacman_engine.playback.rle import encode_runs
from pacman_engine.replay import LETTERS, Replay, parse_replay, play_through
from pacman_engine.state import AGENTS, AgentState, State

Track = list[tuple[int, AgentState]]
"""Each of an agent's states, with the frame in which it begins."""


def stored_playback(data: bytes) -> Playback:
    """Return the playback document of a replay from the file store. Raises `ValueError`."""
    document = json.loads(data)
    document.pop("evidence", None)  # It is slow to validate, and the viewer does not use it.
    replay = parse_replay(document)
    states = list(play_through(replay))
    layout = states[0].layout
    agents, scores, food, capsules = (
        list(map(attrgetter(name), states)) for name in ("agents", "score", "food", "capsules")
    )
    tracks = [_changes(list(map(itemgetter(agent), agents)), is_not) for agent in range(AGENTS)]
    capsule_bits = [
        (frame, sum(layout.bit(*cell) for cell in cells)) for frame, cells in _changes(capsules)
    ]
    eventful = {frame for frame, _ in _changes(scores) + capsule_bits} | _possible_deaths(
        replay, tracks
    )
    decided = deciding_move(replay, states)
    return {
        **build_playback({**replay, "moves": ""}),
        "moves": len(states) - 1,
        "agents": [_agent(track, layout.height, len(states)) for track in tracks],
        "dots": list(_periods(_changes(food), len(states))),
        "capsules": list(_periods(capsule_bits, len(states))),
        "score": encode_runs(scores),
        "moments": [list(one) for one in _highlights(replay, states, sorted(eventful - {0}))],
        "decided": decided and {"move": decided[0], "text": list(decided[1])},
        "end": describe_ending(replay),
    }


def _changes(
    values: Sequence[Any], differ: Callable[[Any, Any], Any] = ne
) -> list[tuple[int, Any]]:
    """Return `(frame, value)` for the first frame and for each frame with a new value."""
    frames = compress(count(1), map(differ, values, islice(values, 1, None)))
    return [(frame, values[frame]) for frame in (0, *frames)]


def _agent(track: Track, height: int, total: int) -> dict[str, Any]:
    frames, states = list(map(itemgetter(0), track)), list(map(itemgetter(1), track))
    fields: dict[str, list[Any]] = {
        "cell": [one.x * height + one.y for one in states],
        "faces": [LETTERS[one.direction] for one in states],
        "pacman": [1 if one.is_pacman else 0 for one in states],
        "scared": [one.scared for one in states],
        "carrying": [one.carrying for one in states],
    }
    return {name: _runs(values, frames, total) for name, values in fields.items()}


def _runs(values: list[Any], frames: list[int], total: int) -> list[Any]:
    """Run-length encode `total` frames, given the frame in which each of the values begins."""
    is_new = [True, *map(ne, values, values[1:])]
    starts = list(compress(frames, is_new))
    runs: list[Any] = starts * 2
    runs[::2], runs[1::2] = compress(values, is_new), map(sub, [*starts[1:], total], starts)
    return runs


def _periods(changes: list[tuple[int, int]], frames: int) -> Iterator[list[int]]:
    """Yield `[cell, first frame, end frame]` for each period in which a cell's bit is set."""
    first_frames: dict[int, int] = {}
    for (_, old), (frame, new) in pairwise([(0, 0), *changes, (frames, 0)]):
        for cell in bit_numbers(old ^ new):
            if new >> cell & 1:
                first_frames[cell] = frame
            else:
                yield [cell, first_frames[cell], frame]


def _possible_deaths(replay: Replay, tracks: list[Track]) -> set[int]:
    """Return the frames in which an agent that is on its start cell may just have been eaten.

    An agent that only waits there during its own turn is left out.
    """
    frames = set()
    for agent, track in enumerate(tracks):
        x, y = track[0][1].cell
        for (_, before), (frame, now) in pairwise(track):
            if now[0] == x and now[1] == y:
                is_own_turn = (replay["starter"] + frame - 1) % AGENTS == agent
                waits = is_own_turn and replay["moves"][frame - 1] == "-"
                if not (waits and now == before):
                    frames.add(frame)
    return frames


def _highlights(replay: Replay, states: list[State], frames: list[int]) -> Iterator[Highlight]:
    for frame in frames:
        one_move = {"moves": replay["moves"][frame - 1], "faults": []}
        for found in find_highlights(one_move, states[frame - 1 : frame + 1]):
            yield found._replace(move=frame)
    yield from find_highlights({"moves": "", "faults": replay["faults"]}, states)
