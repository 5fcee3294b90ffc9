"""The results of submissions against each of their opponents, for use in grades."""

from __future__ import annotations

from collections import defaultdict

from tournament.domain.tournaments.models import Entry, Job, Tournament
from tournament.domain.tournaments.states import EntryState
from tournament.results.standings.aggregates import COUNTS_FOR, RESULT_FIELDS, VALID
from tournament.results.standings.points import JobResult, Tally, tally_of

Records = defaultdict[int, dict[int, Tally]]
"""Tallies by the ID of a submission, and then by that of its opponent's submission."""


def records(sources: list[Tournament], *, with_teams: bool, last_round: int = 0) -> Records:
    """Return the pairings that count in the standings of `sources`, including hidden ones.

    Without `with_teams`, only the baselines' pairings are read, so the cost grows with the number
    of teams and not with its square.
    """
    entries = Entry.objects.filter(tournament__in=sources, state=EntryState.ACTIVE).order_by()
    rows = list(entries.values_list("pk", "agent", "team__is_baseline"))
    agents = {entry: agent for entry, agent, _ in rows}
    opponents = [entry for entry, _, is_baseline in rows if is_baseline or with_teams]
    valid = Job.objects.filter(VALID, **{"round__lte": last_round} if last_round else {}).order_by()
    found: Records = defaultdict(dict)
    for own, other in (("first", "second"), ("second", "first")):
        jobs = valid.filter(COUNTS_FOR[own], **{f"{other}__in": opponents})
        for entry, opponent, *result in jobs.values_list(own, other, *RESULT_FIELDS):
            if entry in agents:
                against, key = found[agents[entry]], agents[opponent]
                tally = tally_of(JobResult(*result), first=own == "first")
                against[key] = against[key] + tally if key in against else tally
    return found
