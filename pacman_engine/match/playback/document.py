"""The playback document, the JSON from which the viewer draws a match frame by frame.

`agents` has these run-length encoded values (see `rle`) for each of the four agents:

- `cell`: the agent's position, as x * height + y.
- `faces`: the letter of its direction.
- `pacman`: whether it is a Pacman rather than a ghost.
- `scared`: its scared timer.
- `carrying`: how much food it carries.

`dots` and `capsules` are lists of `[cell, first frame with the item, first frame without
it]`. The agent to move at frame n is `order[n % 4]`.

Documents of earlier releases lack these keys:

- `rules`: the `name`, `title` and `full_title` of the rules.
- `carries_food`: present and false if food scores when it is eaten. `carrying` is then always 0.
- `points`: each side's points, run-length encoded. It is present only if kills score, because
  both sides can then score in one move.
- `analysis`: the table of what each agent did, and the sides' findings (see `Analysis.document`).
  It is null if `analyse` returns None, so the live updates of a match do not pay for it.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from pacman_engine.layout import bit_numbers
from pacman_engine.match.analysis import analyse
from pacman_engine.match.digests import canonical_json
from pacman_engine.match.playback.highlights import deciding_move, find_highlights, points_by_side
from pacman_engine.match.playback.result_text import describe_ending
from pacman_engine.match.playback.rle import encode_runs
from pacman_engine.match.replay import LETTERS, play_through, unsupported_rules_error
from pacman_engine.rules.text import full_title, title
from pacman_engine.state import AGENTS, State

PLAYBACK_FORMAT = "pacman-film/1"
Playback = dict[str, Any]
_COPIED_FIELDS = ("red", "blue", "layout_name", "layout", "length", "digest")


def build_playback(replay: Mapping[str, Any]) -> Playback:
    """Convert a replay into the frame-by-frame JSON document that the viewer displays.

    The replay must have passed `parse_replay`. Raises `ReplayError` if the moves cannot be
    simulated.
    """
    states = list(play_through(replay))
    decided, analysis = deciding_move(replay, states), analyse(replay, states)
    return {
        "format": PLAYBACK_FORMAT,
        **{name: replay[name] for name in _COPIED_FIELDS},
        "layout": states[0].layout.text,
        "moves": len(states) - 1,
        "order": [(replay["starter"] + turn) % AGENTS for turn in range(AGENTS)],
        "agents": [_agent(states, agent) for agent in range(AGENTS)],
        "dots": list(_intervals([state.food for state in states])),
        "capsules": list(_intervals([_capsules(state) for state in states])),
        "score": encode_runs(state.score for state in states),
        "moments": [list(moment) for moment in find_highlights(replay, states)],
        "decided": None if decided is None else {"move": decided[0], "text": list(decided[1])},
        "end": describe_ending(replay, states[0].rules),
        "analysis": analysis.document() if analysis else None,
        "remark": unsupported_rules_error(replay) or "",
        **_rule_keys(replay, states),
    }


def _rule_keys(replay: Mapping[str, Any], states: Sequence[State]) -> dict[str, Any]:
    rules = states[0].rules
    keys: dict[str, Any] = {
        "rules": {"name": rules.name, "title": title(rules), "full_title": full_title(rules)}
    }
    if not rules.carries_food:
        keys["carries_food"] = False
    if rules.kill_points:
        keys["points"] = [encode_runs(points) for points in points_by_side(replay, states)]
    return keys


def as_json(document: Mapping[str, Any]) -> bytes:
    """Serialise a playback document or debug log. The same match always gives the same bytes."""
    return canonical_json(document)


def _agent(states: Sequence[State], agent: int) -> dict[str, Any]:
    height, seen = states[0].layout.height, [state.agents[agent] for state in states]
    carries_food = states[0].rules.carries_food
    return {
        "cell": encode_runs(one.x * height + one.y for one in seen),
        "faces": encode_runs(LETTERS[one.direction] for one in seen),
        "pacman": encode_runs(int(one.is_pacman) for one in seen),
        "scared": encode_runs(one.scared for one in seen),
        "carrying": encode_runs(one.carrying if carries_food else 0 for one in seen),
    }


def _capsules(state: State) -> int:
    return sum(state.layout.bit(*cell) for cell in state.capsules)


def _intervals(boards: Sequence[int]) -> Iterator[list[int]]:
    """Yield `[cell, first frame, end frame]` for each period in which a cell contains an item.

    `boards` has one integer per frame, with a bit set for each cell that contains an item.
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
