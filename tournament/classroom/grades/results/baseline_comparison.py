"""The confidence with which a submission is stronger than a baseline, for use in grades."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from pacman_engine.job.documents import MATCHES_PER_JOB
from tournament.core.cache import cached
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.progress import cache_version
from tournament.results.ratings import direct_comparison, pair_counts
from tournament.results.ratings.bradley_terry import Fit, Strength

Comparison = Callable[[int, int], int]
"""The confidence, in percent, that one submission is stronger than another, given their IDs.

The percentage is rounded down, so the displayed value agrees with the threshold test.
"""


def comparisons(sources: list[Tournament]) -> list[Comparison]:
    """Return one or two ways to compare the submissions being graded with the baselines.

    `sources` has the graded tournament, followed by any earlier ones whose matches also count.

    The first way uses ratings from all matches. If the tournament had a final stage, a second
    leaves out that stage's matches. A finalist is graded on the better of the two, so that reaching
    the final never lowers a grade.

    The baselines-only format uses no ratings, because a baseline's rating depends on its matches
    against the team's classmates.
    """
    tournaments = [one.in_full() for one in sources]
    version = [cache_version(one) for one in tournaments]
    return cached(
        f"grade-ratings-{sources[0].pk}-{len(sources)}", version, lambda: _fit(tournaments)
    )


def _fit(tournaments: list[Tournament]) -> list[Comparison]:
    """Do the work of `comparisons`. Pairings added for a late submission count only for it."""
    parts = [pair_counts.split_pairs(one) for one in tournaments]
    if tournaments[0].system == System.BASELINES:
        every = (pairs for regular, extra in parts for pairs in (regular, *extra.values()))
        return [partial(direct_comparison.percent_stronger, pair_counts.count_outcomes(every))]
    common = _fit_stages(tournaments[0], *(regular for regular, _ in parts))
    late = {
        agent: _fit_stages(
            tournaments[0], *(pairs + extra.get(agent, []) for pairs, extra in parts)
        )
        for agent in {agent for _, extra in parts for agent in extra}
    }
    return [
        partial(_compare_late, {agent: own[stage] for agent, own in late.items()}, common[stage])
        for stage in ((0, -1) if len(common) > 1 else (0,))
    ]


def _compare_late(
    late: dict[int, Comparison], common: Comparison, agent: int, baseline: int
) -> int:
    return late.get(agent, common)(agent, baseline)


def _fit_stages(
    tournament: Tournament, last: pair_counts.Pairs, *earlier: pair_counts.Pairs
) -> list[Comparison]:
    before_final = _without_final(tournament, last)
    stages = [last] if before_final == last else [last, before_final]
    fits = (Fit(pair_counts.count_outcomes([pairs, *earlier])) for pairs in stages)
    return [partial(_compare_ratings, fit.strengths) for fit in fits]


def _without_final(tournament: Tournament, pairs: pair_counts.Pairs) -> pair_counts.Pairs:
    """Return the head-to-head results without the matches of the tournament's final stage.

    Two finalists from the same group have met in both stages. Their group matches were played
    first, so the earliest of their results are kept.
    """
    finalists = tournament.entries.exclude(in_final_since=None)
    groups = dict(finalists.values_list("agent", "group"))
    groups.update(finalists.filter(replaced__isnull=False).values_list("replaced__agent", "group"))
    found = []
    for one, other, marks in pairs:
        if one not in groups or other not in groups:
            found.append((one, other, marks))
        elif groups[one] == groups[other]:
            found.append((one, other, marks[: MATCHES_PER_JOB * tournament.rounds]))
    return found


def _compare_ratings(strengths: dict[int, Strength], agent: int, baseline: int) -> int:
    own, other = strengths.get(agent), strengths.get(baseline)
    return own.percent_stronger_than(other) if own and other else 0
