"""A long round robin without the sandbox, which changes no move of these teams."""

from __future__ import annotations

from collections.abc import Sequence
from concurrent.futures import Executor
from functools import partial
from itertools import combinations
from statistics import mean

from pacman_engine.layout import layout_names
from pacman_engine.match.game import DEFAULT_GAME, Game
from pacman_engine.teams.faults import Side
from pacman_engine.teams.upload.archive import find_team
from pacman_engine.trials.comparison import Result
from pacman_engine.trials.standalone_match import Player, StandaloneMatch


def round_robin(
    pool: Executor, teams: Sequence[str], matches: int, game: Game = DEFAULT_GAME
) -> dict[str, float]:
    """Return each team's percentage of the points, with half a point for a draw."""
    pairs = list(combinations(teams, 2))
    percent = dict.fromkeys(teams, 0.0)
    shares = pool.map(partial(_share, matches, game), pairs)
    for (first, second), share in zip(pairs, shares, strict=True):
        percent[first] += 100 * share / (len(teams) - 1)
        percent[second] += 100 * (1 - share) / (len(teams) - 1)
    return percent


def _share(matches: int, game: Game, pair: tuple[str, str]) -> float:
    team, opponent = (Player("Team", find_team(name)) for name in pair)
    layouts, half_points = layout_names(), []
    for number in range(matches):
        passes, index = divmod(number, len(layouts))
        side = Side.BLUE if passes % 2 else Side.RED
        match = {"board": layouts[index], "side": side, "seed": f"x{number}"}
        record = StandaloneMatch.new(match, team, opponent, game, None, "none").play()
        half_points.append(Result.of(record.replay, side).half_points)
    return mean(half_points) / 2
