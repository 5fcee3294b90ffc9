"""A faster way to build the playback document of a stored replay, for reports with many matches.

`pacman_engine.playback.build_playback` examines every agent in every frame. This module returns the
same document, but examines only the frames in which something changes.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from itertools import compress, count, islice, pairwise
from operator import attrgetter, is_not, ne
from typing import Any

from pacman_engine.layout import bit_numbers
from pacman_engine.playback import Playback, build_playback
from pacman_engine.playback.highlights import Highlight, deciding_move, find_highlights
from pacman_engine.playback.result_text import describe_ending
from pacman_engine.playback.rle import encode_runs
from pacman_engine.replay import LETTERS, Replay, parse_replay, play_through
from pacman_engine.state import AGENTS, AgentState, State


def stored_playback(data: bytes) -> Playback:
    """Return the playback document of a replay from the file store. Raises `ValueError`."""
    document = json.loads(data)
    document.pop("evidence", None)  # It is slow to validate, and the viewer does not use it.
    replay = parse_replay(document)
    states = list(play_through(replay))
    layout = states[0].layout
    tracks = list(zip(*map(attrgetter("agents"), states), strict=True))
    scores, food, capsules = zip(*map(attrgetter("score", "food", "capsules"), states), strict=True)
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
        "agents": [_agent(track, layout.height) for track in tracks],
        "dots": list(_periods(_changes(food), len(states))),
        "capsules": list(_periods(capsule_bits, len(states))),
        "score": encode_runs(scores),
        "moments": [list(one) for one in _highlights(replay, states, sorted(eventful - {0}))],
        "decided": decided and {"move": decided[0], "text": list(decided[1])},
        "end": describe_ending(replay),
    }


def _changes(values: Sequence[Any]) -> list[tuple[int, Any]]:
    """Return `(frame, value)` for the first frame and for each frame with a new value."""
    frames = compress(count(1), map(ne, values, islice(values, 1, None)))
    return [(frame, values[frame]) for frame in (0, *frames)]


def _agent(track: Sequence[AgentState], height: int) -> dict[str, Any]:
    xs, ys, directions, is_pacman, scared, carrying, *_ = zip(*track, strict=True)
    faces, pacman = encode_runs(directions), encode_runs(is_pacman)
    faces[::2] = map(LETTERS.__getitem__, faces[::2])
    pacman[::2] = map(int, pacman[::2])
    return {
        "cell": encode_runs([x * height + y for x, y in zip(xs, ys, strict=True)]),
        "faces": faces,
        "pacman": pacman,
        "scared": encode_runs(scared),
        "carrying": encode_runs(carrying),
    }


def _periods(changes: list[tuple[int, int]], frames: int) -> Iterator[list[int]]:
    """Yield `[cell, first frame, end frame]` for each period in which a cell's bit is set."""
    first_frames: dict[int, int] = {}
    for (_, old), (frame, new) in pairwise([(0, 0), *changes, (frames, 0)]):
        for cell in bit_numbers(old ^ new):
            if new >> cell & 1:
                first_frames[cell] = frame
            else:
                yield [cell, first_frames[cell], frame]


def _possible_deaths(replay: Replay, tracks: list[Sequence[AgentState]]) -> set[int]:
    """Return the frames in which an agent that is on its start cell may just have been eaten.

    An agent that only waits there during its own turn is left out.
    """
    frames = set()
    for agent, track in enumerate(tracks):
        x, y = track[0].cell
        for frame in compress(count(1), map(is_not, track, islice(track, 1, None))):
            now = track[frame]
            if now[0] == x and now[1] == y:
                is_own_turn = (replay["starter"] + frame - 1) % AGENTS == agent
                waits = is_own_turn and replay["moves"][frame - 1] == "-"
                if not (waits and now == track[frame - 1]):
                    frames.add(frame)
    return frames


def _highlights(replay: Replay, states: list[State], frames: list[int]) -> Iterator[Highlight]:
    for frame in frames:
        one_move = {"moves": replay["moves"][frame - 1], "faults": []}
        for found in find_highlights(one_move, states[frame - 1 : frame + 1]):
            yield found._replace(move=frame)
    yield from find_highlights({"moves": "", "faults": replay["faults"]}, states)
