"""Rendering of a game state as lines of text, with or without ANSI colours.

A cell is two characters wide if the terminal has enough columns, and one otherwise. Each agent is
shown as its index, so the teams can be told apart without colours: 0 and 2 are red, 1 and 3 blue.
In wide cells a symbol precedes the index: G for a ghost, s for a scared ghost, and an open mouth (>
< ^ v) for a Pacman.
"""

from __future__ import annotations

from pacman_engine.layout import Cell
from pacman_engine.match.replay import Winner
from pacman_engine.rules import Rules
from pacman_engine.state import AgentState, State
from pacman_engine.teams.faults import Side

EXTRA_LINES = 3  # the header above the board, and one line per team below it
_WALL, _DOT, _CAPSULE = "#", ".", "o"
_MOUTHS = {"East": "<", "West": ">", "North": "v", "South": "^", "Stop": "<"}
_RESET = "\x1b[0m"
_AGENT = {Side.RED: "\x1b[1;97;41m", Side.BLUE: "\x1b[1;97;44m"}
_HALF = {Side.RED: "\x1b[31m", Side.BLUE: "\x1b[34m"}
_SCARED, _BRIGHT = "\x1b[7m", "\x1b[1;93m"


class BoardText:
    """Renders the states of one match as ASCII text. `names` is (red, blue).

    No line is wider than `columns`, unless the board itself is.
    """

    def __init__(self, names: tuple[str, str], length: int, *, colours: bool, columns: int) -> None:
        self._names = {side: _printable_ascii(name) for side, name in zip(Side, names, strict=True)}
        self._length = length
        self._colours = colours
        self._columns = columns
        self._wide = False

    def lines(self, state: State) -> list[str]:
        self._wide = 2 * state.layout.width <= self._columns
        return [self._head(state), *self._board(state), *(self._team(state, s) for s in Side)]

    def _head(self, state: State) -> str:
        moves = self._length - state.timeleft
        mover, winner = state.agent_moved, Winner.by_score(state.score)
        last = f"   agent {mover} ({Side.of(mover)}) moved" if mover is not None else ""
        leader = {Winner.DRAW: "tied"}.get(winner, f"{winner} leads")
        rules = f"   {state.rules.name} rules" if state.rules.changes else ""
        text = f"Score {state.score:+d} ({leader})   Move {moves} of {self._length}{rules}{last}"
        return text[: self._columns]

    def _team(self, state: State, side: Side) -> str:
        agents = [n for n in range(len(state.agents)) if Side.of(n) is side]
        conditions = "; ".join(f"{n} {_condition(state.agents[n], state.rules)}" for n in agents)
        text = f"{side.name.title():5}{self._names[side]:.12}: {conditions}"
        return self._coloured(_HALF[side], text[: self._columns])

    def _board(self, state: State) -> list[str]:
        agents: dict[Cell, list[int]] = {}
        for number, agent in enumerate(state.agents):
            agents.setdefault((agent.x, agent.y), []).append(number)
        layout = state.layout
        return [
            "".join(self._cell(state, (x, y), agents.get((x, y))) for x in range(layout.width))
            for y in reversed(range(layout.height))
        ]

    def _cell(self, state: State, cell: Cell, agents: list[int] | None) -> str:
        if agents:
            return self._agents(state, agents)
        half = _HALF[Side.RED if state.layout.is_red(cell[0]) else Side.BLUE]
        if state.layout.is_wall(*cell):
            return self._coloured(half, _WALL * (2 if self._wide else 1))
        if cell in state.capsules:
            return self._coloured(_BRIGHT, _CAPSULE) + self._gap
        if state.food & state.layout.bit(*cell):
            return self._coloured(half, _DOT) + self._gap
        return " " + self._gap

    def _agents(self, state: State, numbers: list[int]) -> str:
        """Return the text of a cell with agents. Only a lone agent in a wide cell gets a symbol."""
        first = numbers[0]
        if not self._wide:
            return self._agent(state, first, str(first))
        if len(numbers) > 1:
            return "".join(self._agent(state, n, str(n)) for n in numbers[:2])
        return self._agent(state, first, f"{_symbol(state.agents[first])}{first}")

    def _agent(self, state: State, number: int, text: str) -> str:
        style = _AGENT[Side.of(number)]
        return self._coloured(style + (_SCARED if state.agents[number].scared else ""), text)

    @property
    def _gap(self) -> str:
        return " " if self._wide else ""

    def _coloured(self, style: str, text: str) -> str:
        return f"{style}{text}{_RESET}" if self._colours else text


def _symbol(agent: AgentState) -> str:
    if agent.is_pacman:
        return _MOUTHS[agent.direction]
    return "s" if agent.scared else "G"


def _condition(agent: AgentState, rules: Rules) -> str:
    text = "Pacman" if agent.is_pacman else "ghost"
    if agent.carrying and rules.carries_food:
        text += f" carrying {agent.carrying}"
    if agent.scared:
        text += f" scared {agent.scared}"
    return text


def _printable_ascii(name: str) -> str:
    """Replace everything but printable ASCII with "?", so that the name is safe to print."""
    return "".join(letter if " " <= letter <= "~" else "?" for letter in name)
