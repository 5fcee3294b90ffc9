"""Conformance test that compares this engine with recordings of the original Pacman engines.

The recordings contain games, scenarios, observations, forfeits or maze distances, as described in
`tests/data/golden/README.md`. Each file holds JSON Lines or a single JSON document and may be
gzipped.
"""

from __future__ import annotations

import gzip
import json
import random
import zlib
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from pacman_engine.agent_api.from_engine_state import observed_state
from pacman_engine.agent_api.game_state import GameState
from pacman_engine.distances import UNREACHABLE, maze_distances
from pacman_engine.layout import Cell, Layout, LayoutError
from pacman_engine.observation import NOISE_VALUES, observe
from pacman_engine.rules import (
    CLASSIC,
    MODERN,
    IllegalAction,
    Rules,
    UnknownRules,
    legal_actions,
    successor,
)
from pacman_engine.state import AGENTS, State
from pacman_engine.teams.faults import Fault, FaultKind, Side, score_after_faults
from pacman_engine.text_decoding import NotUnicode, decode_text

CLASSIC_VARIANTS = frozenset({"classic", "unimelb"})
MAX_BYTES = 64_000_000
MAX_REPR_LENGTH = 120
Document = dict[str, Any]


class ConformError(ValueError):
    """Raised when a file cannot be read as a recording."""


@dataclass
class Report:
    """The result of comparing this engine with one recording of an original engine.

    `moves` is the number of moves played or values compared.
    """

    path: Path
    kind: str = ""
    moves: int = 0
    mismatches: list[str] = field(default_factory=list)

    def compare(self, where: str, name: str, ours: object, theirs: object) -> None:
        """Record a mismatch if the values or their `repr` differ, so 1 does not match 1.0."""
        if ours != theirs or repr(ours) != repr(theirs):
            text = f"{where}: {name} is {_short(ours)}, but the recording has {_short(theirs)}"
            self.mismatches.append(text)


def _short(value: object) -> str:
    text = repr(value)
    return text if len(text) <= MAX_REPR_LENGTH else f"{text[:MAX_REPR_LENGTH]}…"


def conform(path: Path) -> Report:
    """Compare this engine with one recording. Raises `ConformError` if the file is invalid."""
    report = Report(path)
    documents = list(_read(path))
    first = documents[0] if documents else {}
    for kind, marker, check in _KINDS:
        if marker in first:
            report.kind = kind
            try:
                check(documents, report)
            except UnknownRules as error:
                raise ConformError(f"{path}: {error}") from error
            except (KeyError, IndexError, TypeError, LayoutError) as error:
                raise ConformError(f"{path}: the recording is damaged ({error!r}).") from error
            return report
    raise ConformError(f"{path} is not a recording of games, scenarios, observations or distances.")


def _read(path: Path) -> Iterator[Document]:
    try:
        with path.open("rb") as file:
            data = file.read(MAX_BYTES)
        if data[:2] == b"\x1f\x8b":
            data = zlib.decompressobj(wbits=31).decompress(data, MAX_BYTES)
        text = decode_text(data)
        is_list = text.lstrip().startswith("[")
        for document in json.loads(text) if is_list else map(json.loads, text.splitlines()):
            if isinstance(document, dict):
                yield document
    except OSError as error:
        raise ConformError(f"{path} cannot be read: {error.strerror}.") from error
    except (NotUnicode, ValueError, gzip.BadGzipFile, zlib.error, RecursionError) as error:
        raise ConformError(f"{path} is not a JSON Lines file, either plain or gzipped.") from error


def _layout(document: Document) -> Layout:
    return Layout.stored("\n".join(document["layout"]))


def _with_options(rules: Rules, document: Document) -> Rules:
    return rules.changed(document.get("options") or {})


def _noise(source: random.Random, rules: Rules) -> list[int]:
    """Draw the distance noise for one observation, exactly as the original engine does."""
    return [source.choice(NOISE_VALUES) for _ in range(AGENTS if rules.distances == "noisy" else 0)]


def _positions(state: State) -> list[list[float]]:
    return [[float(a.x), float(a.y)] if a.is_float else [a.x, a.y] for a in state.agents]


def _snapshot(state: State) -> Document:
    """Return the score, capsules and agents of `state` in the format of the recordings."""
    agents = state.agents
    return {
        "score": state.score,
        "pos": _positions(state),
        "dir": [a.direction for a in agents],
        "pac": [int(a.is_pacman) for a in agents],
        "scared": [a.scared for a in agents],
        "carry": [a.carrying for a in agents],
        "ret": [a.returned for a in agents],
        "capsules": [list(c) for c in state.capsules],
    }


def _compare_all(report: Report, where: str, ours: Document, theirs: Document) -> None:
    for name, value in ours.items():
        report.compare(where, name, value, theirs[name])


# --- games ---------------------------------------------------------------------------------


def _check_game(documents: Sequence[Document], report: Report) -> None:
    header, moves = documents[0], documents[1:]
    layout = _layout(header)
    rules = _with_options(CLASSIC if header["family"] == "A" else MODERN, header)
    report.compare("start", "starter", rules.first_agent(header["starter"]), header["starter"])
    state = State.initial(layout, rules, header["length"])
    _compare_all(report, "start", _snapshot(state), header["initial"])
    food = [list(cell) for cell in sorted(layout.cells(state.food))]
    report.compare("start", "initial_food", food, header["initial_food"])
    report.compare("start", "total_food", layout.total_food, header["total_food"])
    for number, move in enumerate(moves):
        where = f"move {number}"
        if "obs" in move:
            _compare_observations(report, where, state, number, move["obs"])
        if "sim" in move:
            _compare_simulations(report, where, state, move)
        report.compare(where, "legal", legal_actions(state, move["i"]), move["legal"])
        before, state = state, successor(state, move["i"], move["a"])
        _compare_move(report, where, before, state, move)
        report.moves += 1
    report.compare("end", "score", state.score, header["result"]["score"])
    report.compare("end", "moves", len(moves), header["result"]["moves"])


def _compare_move(report: Report, where: str, old: State, new: State, move: Document) -> None:
    layout = new.layout
    _compare_all(report, where, _snapshot(new), move)
    gone, come = old.food & ~new.food, new.food & ~old.food
    report.compare(where, "eaten", [list(c) for c in sorted(layout.cells(gone))], move["eaten"])
    report.compare(where, "added", [list(c) for c in sorted(layout.cells(come))], move["added"])
    report.compare(where, "added_order", [list(c) for c in new.food_added], move["added_order"])
    report.compare(where, "timeleft", new.timeleft, move["timeleft"])
    report.compare(where, "over", new.over or new.timeleft == 0, move["over"])


def _compare_observations(
    report: Report, where: str, state: State, number: int, observations: Document
) -> None:
    """Compare the agents' observations before move `number` with the recorded ones.

    The noise is seeded with `4 * number + agent index`, as it was when the recording was made.
    """
    for key, recorded in observations.items():
        agent = int(key)
        source = random.Random(AGENTS * number + agent)  # noqa: S311 - the recording's generator
        seen = observe(state, agent, _noise(source, state.rules))
        cells = [[a.x, a.y] if a.visible else None for a in seen.state.agents]
        theirs = [None if c is None else [int(c[0]), int(c[1])] for c in recorded["pos"]]
        report.compare(where, f"obs {key} pos", cells, theirs)
        report.compare(where, f"obs {key} noisy", list(seen.distances), recorded["noisy"])


def _compare_simulations(report: Report, where: str, state: State, move: Document) -> None:
    """Compare the recorded successor states with `generateSuccessor` and `_slow_successor`."""
    seen = observed_state(observe(state, move["i"], [0] * AGENTS))
    visible = [agent for agent in range(AGENTS) if seen.getAgentPosition(agent)]
    for name, simulate in (
        ("sim", GameState.generateSuccessor),
        ("slow sim", GameState._slow_successor),
    ):
        ours = [
            [agent, action, after.getScore(), int(after.isOver())]
            for agent in visible
            for action in seen.getLegalActions(agent)
            for after in [simulate(seen, agent, action)]
        ]
        report.compare(where, name, ours, move["sim"])


# --- scenarios -----------------------------------------------------------------------------


def _check_scenarios(documents: Sequence[Document], report: Report) -> None:
    for scenario in documents:
        rules = CLASSIC if scenario["variant"] in CLASSIC_VARIANTS else MODERN
        state = _set_up(scenario, _with_options(rules, scenario))
        where = str(scenario["name"])
        _compare_all(report, where, _scenario_snapshot(state), scenario["initial"])
        for number, step in enumerate(scenario["steps"]):
            state = _check_step(report, f"{where} step {number}", state, step)
            report.moves += 1


def _set_up(scenario: Document, rules: Rules) -> State:
    state = State.initial(_layout(scenario), rules, 1200)
    for key, change in scenario["setup"].items():
        agent = state.agents[int(key)]
        x, y = change.get("pos", agent.cell)
        state.agents[int(key)] = agent._replace(
            x=x,
            y=y,
            direction=change.get("dir", "Stop"),
            is_pacman=bool(change.get("pac", 0)),
            scared=change.get("scared", 0),
            carrying=change.get("carry", 0),
            returned=change.get("ret", 0),
        )
    return state


def _check_step(report: Report, where: str, state: State, step: Document) -> State:
    report.compare(where, "legal", legal_actions(state, step["agent"]), step["legal"])
    try:
        state = successor(state, step["agent"], step["action"])
    except IllegalAction as error:
        report.compare(where, "error", f"Exception: {error}", step.get("error"))
        return state
    _compare_all(report, where, _scenario_snapshot(state), step.get("after", {}))
    return state


def _scenario_snapshot(state: State) -> Document:
    def cell_or_none(cell: Cell | None) -> list[int] | None:
        return None if cell is None else list(cell)

    return _snapshot(state) | {
        "score_change": state.score_change,
        "pos_is_float": [[a.is_float, a.is_float] for a in state.agents],
        "food": [list(c) for c in state.layout.cells(state.food)],
        "food_added": [list(c) for c in state.food_added] or None,
        "food_eaten": cell_or_none(state.food_eaten),
        "capsule_eaten": cell_or_none(state.capsule_eaten),
        "win": state.over,
    }


# --- observations and distances ------------------------------------------------------------


def _check_observations(documents: Sequence[Document], report: Report) -> None:
    for number, document in enumerate(documents):
        state = State.initial(_layout(document), _with_options(MODERN, document), 1200)
        where = f"line {number + 1}"
        check = _check_random_numbers if document["kind"] == "rng" else _check_sight
        check(report, where, state, document)
        report.moves += 1


def _check_random_numbers(report: Report, where: str, state: State, document: Document) -> None:
    source = random.Random(document["seed"])  # noqa: S311 - the recording's generator
    starter = source.randint(0, 1) if state.rules.starter == "random" else 0
    report.compare(where, "starter", starter, document["starter_after_seed"])
    if "next_random_after_starter" in document:
        recorded = document["next_random_after_starter"]
        report.compare(where, "next_random_after_starter", source.random(), recorded)
    source.seed(document["seed"])
    noisy = []
    for agent in range(AGENTS):
        noisy.append(list(observe(state, agent, _noise(source, state.rules)).distances))
    recorded = document["noisy_4_observations_in_index_order_after_seed"]
    report.compare(where, "noisy", noisy, recorded)
    report.compare(where, "next_random", source.random(), document["next_random"])


def _check_sight(report: Report, where: str, state: State, document: Document) -> None:
    for agent, (x, y) in enumerate(document["positions"]):
        state.agents[agent] = state.agents[agent]._replace(x=x, y=y)
    seen = [
        [
            [a.x, a.y] if a.visible else None
            for a in observe(state, agent, [0] * AGENTS).state.agents
        ]
        for agent in range(AGENTS)
    ]
    report.compare(where, "seen_by_agent", seen, document["seen_by_agent"])


def _check_distances(documents: Sequence[Document], report: Report) -> None:
    for document in documents:
        layout = _layout(document)
        table = maze_distances(layout)
        cells = [(x, y) for x, y in document["cells"]]
        floor = layout.cells(~layout.walls & (layout.red_cells | layout.blue_cells))
        report.compare("floor", "cells", floor, cells)
        for start, row in zip(cells, document["dist"], strict=True):
            found = (table[start][end] for end in cells)
            ours = [-1 if distance == UNREACHABLE else distance for distance in found]
            report.compare(f"from {start}", "distances", ours, row)
            report.moves += len(row)


# --- forfeits ------------------------------------------------------------------------------


def _check_forfeits(documents: Sequence[Document], report: Report) -> None:
    """Check that a forfeiting team gets the worse of `final_score` and `score_before`."""
    for number, row in enumerate(documents, start=1):
        side, before = Side.of(row["agent"]), row["score_before"]
        fault = Fault(side, row["agent"], 0, FaultKind.CRASH)
        ours = score_after_faults(before, [fault], _with_options(CLASSIC, row).forfeit_points)
        worse = min if side is Side.RED else max
        report.compare(f"row {number}", "score", ours, worse(row["final_score"], before))
        report.moves += 1


Check = Callable[[Sequence[Document], Report], None]
_KINDS: tuple[tuple[str, str, Check], ...] = (
    ("game", "starter", _check_game),
    ("scenarios", "steps", _check_scenarios),
    ("forfeits", "final_score", _check_forfeits),
    ("observations", "kind", _check_observations),
    ("distances", "dist", _check_distances),
)
