"""The data for an SVG plot and a table of the time that a team's agents used in one match."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from math import floor, log10
from statistics import median
from typing import Any

from pacman_engine.match.fuel import fuel_to_seconds
from pacman_engine.state import AGENTS
from pacman_engine.teams.faults import Side
from tournament.web.common.seconds import format_seconds

WIDTH, HEIGHT = 1000, 190  # the width is stretched to fit the page; the height is in pixels
SIDE_MARGIN, TOP, BOTTOM = 6, 8, 8
MIN_SECONDS = 1e-5  # seconds; faster moves are plotted on the bottom line
MAX_DOTS = 400  # per agent; with more moves, each dot is the slowest move of a group
Move = tuple[int, int, float]


@dataclass(frozen=True)
class TimeUse:
    """The time that one team used in a match, in seconds.

    `startup` maps each agent's index to its start-up time. `moves` contains (move number, agent
    index, seconds) tuples.
    """

    startup: Mapping[int, float]
    moves: Sequence[Move]
    limits: Mapping[str, float]

    @classmethod
    def of_match(cls, evidence: Mapping[str, Any], starter: int, side: str) -> TimeUse | None:
        """Build a `TimeUse` for one side from the `evidence` section of a replay.

        Times are calculated from the number of WebAssembly instructions that the agents executed.
        Return None if the match has no such counts. `starter` is the index of the agent that moved
        first.
        """
        fuel = evidence["fuel"]
        if fuel is None:
            return None
        agents = [agent for agent in range(AGENTS) if Side.of(agent) == side]
        turns = [(number, (starter + number) % AGENTS) for number in range(len(fuel["moves"]))]
        return cls(
            {agent: fuel_to_seconds(fuel["startup"][agent]) for agent in agents},
            [
                (n, agent, fuel_to_seconds(fuel["moves"][n]))
                for n, agent in turns
                if agent in agents
            ],
            evidence["limits"],
        )

    @classmethod
    def of_check(cls, time: Mapping[str, Any] | None) -> TimeUse | None:
        """Build a `TimeUse` from a check's report, counting only the team's own moves."""
        if not time:
            return None
        startup = {int(agent): seconds for agent, seconds in time["startup"].items()}
        moves = [(n, agent, seconds) for n, (agent, seconds) in enumerate(time["moves"])]
        return cls(startup, moves, time["limits"])

    def of_agent(self, agent: int) -> list[Move]:
        return [move for move in self.moves if move[1] == agent]


@dataclass(frozen=True)
class Line:
    """A labelled horizontal line: "grid", or the "warning" or "move" time limit (`kind`).

    Grid lines are labelled beside the plot, and limits above it, so that labels cover nothing.
    """

    y: float
    label: str
    kind: str


@dataclass(frozen=True)
class AgentUse:
    """One agent's move times, as an SVG path of dots for the plot and as text for the table."""

    agent: int
    path: str
    startup: str
    total: str
    share: str
    largest: str
    largest_move: int | None
    median: str


@dataclass(frozen=True)
class TimePlot:
    """A plot of two agents' move times on a logarithmic scale, with lines for the time limits."""

    lines: list[Line]
    agents: list[AgentUse]
    last: int
    used: str
    seconds: float
    slowest: Move
    width: int = WIDTH
    height: int = HEIGHT

    @property
    def limits(self) -> list[Line]:
        """The lines for the time limits: the forfeit limit first, then the warning limit."""
        return [line for line in self.lines if line.kind != "grid"][::-1]

    @property
    def total(self) -> str:
        return format_seconds(self.seconds)

    @property
    def largest(self) -> str:
        return format_seconds(self.slowest[2])

    @property
    def largest_move(self) -> int:
        return self.slowest[0]

    @property
    def summary(self) -> str:
        """A one-sentence summary of the plot for screen readers."""
        summaries = [
            f"agent {one.agent}: {one.total} in total, slowest {one.largest}, median {one.median}"
            for one in self.agents
        ]
        return f"Time per move for {'; '.join(summaries)}."


@dataclass(frozen=True)
class Scale:
    """A logarithmic scale that maps seconds to vertical positions in the plot."""

    bottom: float
    top: float

    @classmethod
    def of(cls, use: TimeUse) -> Scale:
        """Return a time axis that covers a team's moves and the time limits per move.

        It starts at the power of ten below the fastest move, but at most at a tenth of the warning
        limit, so that moves near the limits stand apart from the limits' lines.
        """
        moves = [seconds for *_, seconds in use.moves]
        below = min(*moves, use.limits["warning"] / 10)
        least = 10.0 ** floor(log10(max(below, MIN_SECONDS)) + 1e-9)
        return cls(least, max(use.limits["move"], *moves) * 1.2)

    def y(self, seconds: float) -> float:
        """Return the vertical position of a duration, in pixels from the top."""
        share = log10(max(seconds, self.bottom) / self.bottom) / log10(self.top / self.bottom)
        return round(HEIGHT - BOTTOM - share * (HEIGHT - TOP - BOTTOM), 1)

    def decades(self) -> list[float]:
        """Return the powers of ten within the scale, in seconds and in ascending order."""
        first = round(log10(self.bottom))
        return [10.0**n for n in range(first, 5) if 10.0**n < self.top]


def time_plot(use: TimeUse | None) -> TimePlot | None:
    """Build the plot of a team's move times. Return None if there are no measured moves."""
    if use is None or not use.moves:
        return None
    scale = Scale.of(use)
    last = max(number for number, *_ in use.moves)
    agents = [_agent_use(use, agent, scale, last) for agent in sorted(use.startup)]
    seconds = sum(duration for *_, duration in use.moves)
    used = format_percent(seconds / (len(agents) * use.limits["total"]))
    slowest = max(use.moves, key=lambda move: move[2])
    return TimePlot(_lines(use.limits, scale), agents, last, used, seconds, slowest)


def _agent_use(use: TimeUse, agent: int, scale: Scale, last: int) -> AgentUse:
    moves = use.of_agent(agent)
    seconds = [duration for *_, duration in moves]
    total = sum(seconds)
    largest = max(moves, key=lambda move: move[2], default=None)
    dots = "".join(
        f"M{_x(number, last):.1f} {scale.y(duration):.1f}h.01"
        for number, _, duration in _downsample(moves)
    )
    return AgentUse(
        agent=agent,
        path=dots,
        startup=format_seconds(use.startup[agent]),
        total=format_seconds(total),
        share=format_percent(total / use.limits["total"]),
        largest=format_seconds(largest[2]) if largest else "",
        largest_move=largest[0] if largest else None,
        median=format_seconds(median(seconds)) if seconds else "",
    )


def _downsample(moves: Sequence[Move]) -> list[Move]:
    step = -(-len(moves) // MAX_DOTS) or 1
    parts = [moves[begin : begin + step] for begin in range(0, len(moves), step)]
    return [max(part, key=lambda move: move[2]) for part in parts]


def _lines(limits: Mapping[str, float], scale: Scale) -> list[Line]:
    grid = [Line(scale.y(seconds), format_seconds(seconds), "grid") for seconds in scale.decades()]
    named = [("warning", "warning above"), ("move", "forfeit above")]
    marks = [
        Line(scale.y(limits[kind]), f"{label} {format_seconds(limits[kind])}", kind)
        for kind, label in named
    ]
    return grid + marks


def _x(number: int, last: int) -> float:
    return SIDE_MARGIN + (WIDTH - 2 * SIDE_MARGIN) * number / max(1, last)


def format_percent(share: float) -> str:
    """Format a fraction as a percentage, such as "12%", "0.3%" or "< 0.1%"."""
    if 0 < share < 0.001:
        return "< 0.1%"
    return f"{share:.0%}" if share >= 0.1 else f"{share * 100:.1f}%"
