"""A faster way to build the playback document of a stored replay, for reports with many matches.

`pacman_engine.playback.build_playback` examines every agent in every frame. This module returns the
same document, but examines only the frames in which something changes.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from itertools import compress, pairwise
from operator import ne, sub
from typing import Any

from pacman_engine.layout import bit_numbers
from pacman_engine.playback import Playback, build_playback
from pacman_engine.playback.highlights import Highlight, deciding_move, find_highlights
from pacman_engine.playback.result_text import describe_ending
from pacman_engine.replay import LETTERS, Replay, parse_replay, play_through
from pacman_engine.state import AGENTS, AgentState, State

Track = tuple[list[int], list[AgentState]]
"""The frames in which an agent's state changes, and its state in each of them."""
_AGENTS = tuple(range(AGENTS))


def stored_playback(data: bytes) -> Playback:
    """Return the playback document of a replay from the file store. Raises `ValueError`."""
    document = json.loads(data)
    document.pop("evidence", None)  # It is slow to validate, and the viewer does not use it.
    replay = parse_replay(document)
    tracks, events, moments = _simulate(replay)
    layout, total = events[0][1].layout, len(replay["moves"]) + 1
    # Each frame has the state of the latest event, whose score is still current.
    ends = [*(frame for frame, _ in events[1:]), total]
    scoring: list[State] = []
    for (frame, state), end in zip(events, ends, strict=True):
        scoring += [state] * (end - frame)
    capsules = [(n, sum(layout.bit(*cell) for cell in state.capsules)) for n, state in events]
    moments += find_highlights({"moves": "", "faults": replay["faults"]}, ())
    decided = deciding_move(replay, scoring)
    return {
        **build_playback({**replay, "moves": ""}),
        "moves": total - 1,
        "agents": [_agent(track, layout.height, total) for track in tracks],
        "dots": list(_periods([(frame, state.food) for frame, state in events], total)),
        "capsules": list(_periods(capsules, total)),
        "score": _runs([one.score for _, one in events], [frame for frame, _ in events], total),
        "moments": [list(one) for one in moments],
        "decided": decided and {"move": decided[0], "text": list(decided[1])},
        "end": describe_ending(replay),
    }


def _simulate(replay: Replay) -> tuple[list[Track], list[tuple[int, State]], list[Highlight]]:
    """Return each agent's track, the frames with an event and their states, and the highlights.

    An event is a change in the food, the capsules or the score, or an agent's arrival on its start
    cell, where it may have respawned. Keeping all states would make the garbage collector slow.
    """
    states = play_through(replay)
    before = next(states)
    tracks = [([0], [one]) for one in before.agents]
    homes = [one.cell for one in before.agents]
    events, moments = [(0, before)], list[Highlight]()
    for frame, (letter, after) in enumerate(zip(replay["moves"], states, strict=True), start=1):
        is_event = after.food != before.food or after.score != before.score
        is_event = is_event or after.capsule_eaten is not None
        old, new = before.agents, after.agents
        for agent in _AGENTS:
            if (now := new[agent]) is not old[agent]:
                frames, seen = tracks[agent]
                frames.append(frame)
                seen.append(now)
                if now[:2] == homes[agent]:
                    waits = letter == "-" and after.agent_moved == agent and now == old[agent]
                    is_event = is_event or not waits
        if is_event:
            events.append((frame, after))
            found = find_highlights({"moves": letter, "faults": ()}, (before, after))
            moments += [one._replace(move=frame) for one in found]
        before = after
    return tracks, events, moments


def _agent(track: Track, height: int, total: int) -> dict[str, Any]:
    frames, states = track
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
