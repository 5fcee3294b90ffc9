"""Timing statistics for a team's check report, and warnings when it nears a time limit."""

from __future__ import annotations

from collections.abc import Iterator
from statistics import fmean, median
from typing import Any

from pacman_engine.match.text import ordinal
from pacman_engine.state import AGENTS
from pacman_engine.teams.helper_teams import TimeUsage
from pacman_engine.teams.limits import TimeLimits

WARNING_FRACTION = 0.5
"""A team gets a warning when it uses more than this fraction of a time limit."""
_STEP_PHRASES = {
    "moves": "at the start",
    "self": "against itself",
    "baseline": "against the baseline",
    "practice": "in this match",
}
_MAX_LISTED_MOVES = 8  # a warning lists at most this many slow moves


def summarise_times(account: TimeUsage, limits: TimeLimits, length: int) -> dict[str, Any] | None:
    """Return the timing section of a check report, or None if the team has not moved yet.

    All times are in seconds. The main keys are:

    - `startup`: the time that each agent took to start, by agent index.
    - `moves`: an `[agent index, time]` pair for each move, in order of play.
    - `largest` and `median`: the longest and the median time of a move.
    - `projected`: the total time that the slower of the team's two agents would need for a match of
      `length` moves, estimated from its mean time per move.
    """
    if not account.moves:
        return None
    seconds = [taken for _, taken in account.moves]
    largest = max(range(len(seconds)), key=seconds.__getitem__)
    return {
        "startup": {str(agent): round(taken, 7) for agent, taken in account.startup.items()},
        "moves": [[agent, round(taken, 7)] for agent, taken in account.moves],
        "largest": round(seconds[largest], 7),
        "largest_move": largest,
        "median": round(median(seconds), 7),
        "projected": round(max(_means(account)) * length / AGENTS, 1),
        "limits": limits.document(),
    }


def _means(account: TimeUsage) -> Iterator[float]:
    for agent in {agent for agent, _ in account.moves}:
        yield fmean(taken for one, taken in account.moves if one == agent)


def time_limit_warnings(found: dict[str, Any] | None, limits: TimeLimits) -> Iterator[str]:
    """Yield a warning for each time limit that a `summarise_times` result comes close to."""
    if found is None:
        return
    slowest_start = max(found["startup"].values(), default=0.0)
    if slowest_start > WARNING_FRACTION * limits.startup:
        yield (
            f"An agent took {slowest_start:.1f} s to start, and the limit is {limits.startup:g} "
            "s. Do less work at start-up, because a team that exceeds the limit forfeits the "
            "match."
        )
    if found["largest"] > WARNING_FRACTION * limits.warning:
        yield (
            f"The slowest move took {found['largest']:.2f} s. A move that takes longer than "
            f"{limits.warning:g} s gets a warning, and one that takes longer than {limits.move:g} "
            "s forfeits the match."
        )
    if found["projected"] > WARNING_FRACTION * limits.total:
        yield (
            f"At this pace, one agent's moves would take {found['projected']:.0f} s over a full "
            f"match. The limit is {limits.total:g} s."
        )


def slow_moves_warning(moves: list[int], step: str, limits: TimeLimits) -> str:
    """Return a message that lists the slow moves from one step of an upload check.

    `moves` are the moves that got a time warning, and must not be empty.
    """
    first = ", ".join(str(move) for move in moves[:_MAX_LISTED_MOVES]) + (
        ", …" if moves[_MAX_LISTED_MOVES:] else ""
    )
    count = "1 move" if len(moves) == 1 else f"{len(moves)} moves"
    numbers = f"move {first}" if len(moves) == 1 else f"moves {first}"
    return (
        f"{count} {_STEP_PHRASES[step]} took longer than {limits.warning:g} s ({numbers}). Each "
        "slow move gets a warning, and an agent forfeits the match on its "
        f"{ordinal(limits.warnings)} warning."
    )
