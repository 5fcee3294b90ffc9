"""Made-up teams, which show what a scheme gives before there are any results."""

from __future__ import annotations

from collections.abc import Sequence

from pacman_engine.job.documents import MATCHES_PER_JOB
from tournament.results.standings.points import Tally

from .team_results import Stage, TeamResults, Verdict

USUAL_PLACES = range(1, 22)
_MAX_RANKS = 8
_ROUNDS = 4
_MATCHES = _ROUNDS * MATCHES_PER_JOB


def example_teams(baselines: Sequence[int], places: Sequence[int]) -> list[TeamResults]:
    """Return made-up results of teams, best first. `baselines` are IDs, weakest first.

    `places` has the rank of every team, best first. With many teams, only the first three ranks and
    the quartiles get an example.
    """
    ranks = sorted(set(places))
    if len(ranks) > _MAX_RANKS:
        quartiles = (ranks[(len(ranks) - 1) * quarter // 4] for quarter in range(5))
        ranks = sorted({*ranks[:3], *quartiles})
    return [_example(rank, len(places), baselines) for rank in ranks]


def _example(rank: int, teams: int, baselines: Sequence[int]) -> TeamResults:
    others = {-other: (teams - other) / (teams - 1) for other in range(1, teams + 1)}
    own = others.pop(-rank)
    strengths = {team: step / (len(baselines) + 1) for step, team in enumerate(baselines, 1)}
    strengths |= others
    against = {team: _tally(own - strength) for team, strength in strengths.items()}
    verdicts = {
        team: Verdict(one.won > one.lost, f"won {one.won}, lost {one.lost}")
        for team in baselines
        for one in [against[team]]
    }
    stage = Stage(sum(against.values(), Tally()), against)
    return TeamResults(rank, teams, (stage,), baselines, verdicts)


def _tally(lead: float) -> Tally:
    share = min(1, max(0, 0.5 + 1.5 * lead))
    won = round(_MATCHES * share)
    return Tally(_ROUNDS, round(_ROUNDS * share), matches_won=won, matches_lost=_MATCHES - won)
