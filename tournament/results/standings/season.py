"""The order of teams over all runs of a series, for its season table and for a final's seeds."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from fractions import Fraction

from tournament.domain.tournaments.models import Tournament
from tournament.results.standings.models import EntryTotals


def average_ranks(counted: Sequence[Tournament]) -> dict[int, Fraction]:
    """Return each team's average rank over the finished, public runs in `counted`, by team ID.

    Pass the runs for which `Season.counts` is true. A missed run counts as last place among the
    teams of all those runs, so missing a run never helps.
    """
    ranked = EntryTotals.objects.filter(entry__tournament__in=counted, rank__gt=0).order_by()
    by_team: defaultdict[int, dict[int, int]] = defaultdict(dict)
    for team, run, rank in ranked.values_list("entry__team", "entry__tournament", "rank"):
        by_team[team][run] = rank or 0
    runs, last = {run for own in by_team.values() for run in own}, len(by_team)
    return {
        team: Fraction(sum(own.get(run, last) for run in runs), len(runs))
        for team, own in by_team.items()
    }
