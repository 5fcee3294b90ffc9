"""Made-up teams, which show what a scheme gives before there are any results."""

from __future__ import annotations

from collections.abc import Sequence

from pacman_engine.job.documents import MATCHES_PER_JOB
from tournament.results.standings.points import Tally

from .team_results import Stage, TeamResults, Verdict

TEAMS = 21
_RANKS = (1, 2, 3, 6, 11, 16, 21)
_ROUNDS = 4
_MATCHES = _ROUNDS * MATCHES_PER_JOB


def example_teams(baselines: Sequence[int]) -> list[TeamResults]:
    """Return teams from the best to the worst. `baselines` are IDs, weakest first."""
    return [_example(rank, baselines) for rank in _RANKS]


def _example(rank: int, baselines: Sequence[int]) -> TeamResults:
    own = _strength(rank)
    strengths = {team: step / (len(baselines) + 1) for step, team in enumerate(baselines, 1)}
    strengths |= {-other: _strength(other) for other in range(1, TEAMS + 1) if other != rank}
    against = {team: _tally(own - strength) for team, strength in strengths.items()}
    verdicts = {
        team: Verdict(one.won > one.lost, f"won {one.won}, lost {one.lost}")
        for team in baselines
        for one in [against[team]]
    }
    stage = Stage(sum(against.values(), Tally()), against)
    return TeamResults(rank, TEAMS, (stage,), baselines, verdicts)


def _strength(rank: int) -> float:
    return (TEAMS - rank) / (TEAMS - 1)


def _tally(lead: float) -> Tally:
    share = min(1, max(0, 0.5 + 1.5 * lead))
    won = round(_MATCHES * share)
    return Tally(_ROUNDS, round(_ROUNDS * share), matches_won=won, matches_lost=_MATCHES - won)
