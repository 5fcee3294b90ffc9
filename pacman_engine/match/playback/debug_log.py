"""A team's debug log, the JSON document with the private match details shown in the viewer.

It is built from the output that the team produced during the match, and must be kept as private as
that output. Its main keys are:

- `agents`: an entry for each of the team's agents. In an entry, `turns` lists the frames in which
  the agent moved. `seconds` has the time for each turn (None if unknown). `told` has the agent's
  distance readings for each enemy, and is empty if the rules give none.
- `seen`: for each enemy, whether the team could see it in each frame, run-length encoded.
- `full_sight`: present and true if the rules hide nobody.
- `calls`: the calls to the team's code that printed or drew something.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from pacman_engine.layout import Cell, Layout
from pacman_engine.match.fault_text import traceback_entries, variable_lines
from pacman_engine.match.fuel import fuel_to_seconds
from pacman_engine.match.log import LogDoc, log_for_display
from pacman_engine.match.playback.rle import encode_runs
from pacman_engine.match.replay import faults_of, play_through
from pacman_engine.match.text import escape_controls
from pacman_engine.observation import in_sight, match_noise, observe
from pacman_engine.state import AGENTS, State
from pacman_engine.teams.debug_draw import read_drawing
from pacman_engine.teams.diagnosis.hint_codes import parse_hint
from pacman_engine.teams.faults import BEFORE_THE_GAME, FaultKind, Side
from pacman_engine.teams.limits import TimeLimits

DEBUG_LOG_FORMAT = "pacman-notes/1"
DebugLog = dict[str, Any]
MAX_TEXT_LENGTH = 8_000
"""Maximum characters of stdout, and of stderr, shown for one agent call.

Longer output keeps its beginning and its end.
"""
SLOW_FRACTION = 0.5
"""A move is marked as slow if it takes more than this fraction of the time that earns a warning."""
MAX_SLOW_MOVES = 20
_NOT_IN_A_MOVE = BEFORE_THE_GAME | {FaultKind.FINAL}


def build_debug_log(
    replay: Mapping[str, Any], side: Side, log: LogDoc, *, shorten: bool = True
) -> DebugLog:
    """Build the debug log for one side from a replay and that side's match log.

    Move times and limits come from the replay's evidence. If `shorten` is true, each call's output
    is limited to `MAX_TEXT_LENGTH`. Raises `ReplayError` if the moves cannot be simulated.
    """
    states, log = list(play_through(replay)), log_for_display(log)
    evidence = replay.get("evidence") or {}
    limits = TimeLimits.parse(evidence.get("limits", {}))
    times = _times(replay, evidence.get("fuel"), log)
    own, enemies = ((0, 2), (1, 3)) if side is Side.RED else ((1, 3), (0, 2))
    agents = {str(agent): _agent(replay, states, agent, enemies, times) for agent in own}
    return {
        "format": DEBUG_LOG_FORMAT,
        "side": str(side),
        "digest": replay["digest"],
        "limits": limits.document(),
        "agents": agents,
        "seen": {
            str(enemy): encode_runs(int(in_sight(state, own[0], enemy)) for state in states)
            for enemy in enemies
        },
        "calls": list(_calls(log, states[0].layout, own, len(states), shorten)),
        "fault": _fault(log["fault"]),
        "moments": sorted(_slow_moves(log, agents, limits)),
        **({"full_sight": True} if states[0].rules.sight == "all" else {}),
    }


def _times(
    replay: Mapping[str, Any], fuel: Mapping[str, Any] | None, log: LogDoc
) -> dict[int, float]:
    """Return the known move times in seconds by move number, including a move that timed out."""
    known = {} if fuel is None else dict(enumerate(map(fuel_to_seconds, fuel["moves"])))
    taken = log["seconds"]
    if taken["slowest_move"] == len(replay["moves"]) or fuel is None:
        known.setdefault(taken["slowest_move"], taken["slowest"])
    return known


def _agent(
    replay: Mapping[str, Any],
    states: Sequence[State],
    agent: int,
    enemies: Sequence[int],
    times: Mapping[int, float],
) -> dict[str, Any]:
    turns = range((agent - replay["starter"]) % AGENTS, _turns(replay), AGENTS)
    measured = () if states[0].rules.distances == "none" else enemies
    readings = [
        observe(states[turn], agent, match_noise(replay["seed"], turn, agent)).distances
        for turn in turns
    ]
    return {
        "turns": list(turns),
        "seconds": [round(times[turn], 4) if turn in times else None for turn in turns],
        "told": {str(enemy): [distances[enemy] for distances in readings] for enemy in measured},
    }


def _turns(replay: Mapping[str, Any]) -> int:
    """Return the number of turns, including a last one in which an agent forfeited."""
    in_turn = any(fault.kind not in _NOT_IN_A_MOVE for fault in faults_of(replay))
    return len(replay["moves"]) + in_turn


def _calls(
    log: LogDoc, layout: Layout, own: Sequence[int], frames: int, shorten: bool
) -> Iterator[dict[str, Any]]:
    calls = log["calls"]
    if not calls and (log["stdout"] or log["stderr"]):  # older format, not split by call
        calls = [{**log, "call": "match", "agent": own[0], "move": 0, "drawn": ""}]
    for call in sorted(calls, key=lambda call: call["move"]):
        if call["agent"] not in own or not 0 <= call["move"] < frames:
            continue
        escaped = {name: escape_controls(call[name]) for name in ("stdout", "stderr")}
        texts = {
            name: _shorten(text) if shorten else (text, False) for name, text in escaped.items()
        }
        yield {
            **{name: call[name] for name in ("call", "agent", "move")},
            **{name: text for name, (text, _) in texts.items() if text},
            "cut": call["truncated"] or any(cut for _, cut in texts.values()),
            **_drawing(call["drawn"], layout),
        }


def _shorten(text: str) -> tuple[str, bool]:
    """Remove the middle of a long text. Return the text and whether anything was removed."""
    if len(text) <= MAX_TEXT_LENGTH:
        return text, False
    half = MAX_TEXT_LENGTH // 2
    left_out = len(text) - MAX_TEXT_LENGTH
    return f"{text[:half]}\n… {left_out:,} characters omitted …\n{text[-half:]}", True


def _drawing(text: str, layout: Layout) -> dict[str, Any]:
    """Convert an agent's debug drawing commands to a dict for the viewer.

    Cell (x, y) is written as the number `x * height + y`. All keys are optional:

    - `cleared`: True if the agent erased the earlier colours.
    - `coloured`: a mapping from each colour to its cells.
    - `maybe`: for each of the four agents, a flat list `[cell, probability, cell, probability, …]`
      that estimates its position. Probabilities are in ten-thousandths.
    """
    drawing, found = read_drawing(text), dict[str, Any]()
    if drawing.cleared:
        found["cleared"] = True
    coloured: dict[str, list[int]] = {}
    for cell, colour in drawing.colours.items():
        if _is_on_board(layout, cell):
            coloured.setdefault(colour, []).append(cell[0] * layout.height + cell[1])
    if coloured:
        found["coloured"] = coloured
    if drawing.distributions is not None:
        found["maybe"] = [_flatten_distribution(layout, one) for one in drawing.distributions]
    return found


def _flatten_distribution(layout: Layout, distribution: Mapping[Cell, float]) -> list[int]:
    return [
        number
        for cell, share in distribution.items()
        if _is_on_board(layout, cell)
        for number in (cell[0] * layout.height + cell[1], max(1, round(share * 10_000)))
    ]


def _is_on_board(layout: Layout, cell: Cell) -> bool:
    return 0 <= cell[0] < layout.width and 0 <= cell[1] < layout.height


def _fault(fault: Mapping[str, Any] | None) -> dict[str, Any] | None:
    if fault is None:
        return None
    lines = [
        f"{location}\n    {code}" if code else location
        for location, code in traceback_entries(fault["traceback"])
    ]
    return {
        **{name: fault[name] for name in ("agent", "move")},
        "message": escape_controls(fault["message"]),
        "where": [escape_controls(line) for line in lines],
        "variables": [escape_controls(line) for line in variable_lines(fault["traceback"])],
        "hint": escape_controls(parse_hint(fault["hint"]).text),
    }


def _slow_moves(log: LogDoc, agents: Mapping[str, Any], limits: TimeLimits) -> Iterator[list[Any]]:
    """Yield timeline highlights `[move, kind, agent, text]` for slow moves and time warnings."""
    warned = {warning["move"] for warning in log["warnings"]}
    for warning in log["warnings"]:
        yield _slow(warning["move"], "warning", warning["agent"], warning["seconds"])
    taken = [
        (seconds, turn, int(agent))
        for agent, details in agents.items()
        for turn, seconds in zip(details["turns"], details["seconds"], strict=True)
        if seconds is not None and seconds > SLOW_FRACTION * limits.warning and turn not in warned
    ]
    for seconds, turn, agent in sorted(taken, reverse=True)[:MAX_SLOW_MOVES]:
        yield _slow(turn, "slow", agent, seconds)


def _slow(move: int, kind: str, agent: int, seconds: float) -> list[Any]:
    warning = " and got a time warning" if kind == "warning" else ""
    return [move, kind, agent, f"Agent {agent} took {seconds:.2f} s{warning}"]
