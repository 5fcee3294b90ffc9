"""The pairings that submissions won and lost against baselines, for use in grades."""

from __future__ import annotations

from collections import defaultdict

from tournament.domain.tournaments.models import Entry, Job, Tournament
from tournament.domain.tournaments.states import EntryState
from tournament.results.standings.aggregates import COUNTS_FOR, VALID
from tournament.results.standings.points import Tally

Records = dict[tuple[int, int], Tally]
"""A submission's pairings against a baseline's submission, keyed by the IDs of the two."""


def records(sources: list[Tournament]) -> Records:
    """Return the pairings against baselines that count in the standings of `sources`.

    Hidden results are included. Only the baselines' pairings are read, so the cost grows with the
    number of teams and not with its square.
    """
    entries = Entry.objects.filter(tournament__in=sources, state=EntryState.ACTIVE).order_by()
    rows = list(entries.values_list("pk", "agent", "team__is_baseline"))
    agents = {entry: agent for entry, agent, _ in rows}
    baselines = [entry for entry, _, is_baseline in rows if is_baseline]
    found: defaultdict[tuple[int, int], Tally] = defaultdict(Tally)
    for own, other in (("first", "second"), ("second", "first")):
        jobs = Job.objects.filter(VALID, COUNTS_FOR[own], **{f"{other}__in": baselines})
        for entry, baseline, outcome in jobs.order_by().values_list(own, other, "outcome"):
            if entry in agents and outcome != "void":
                tally = found[agents[entry], agents[baseline]]
                tally.jobs += 1
                tally.won += outcome == own
                tally.drawn += outcome == "draw"
    return dict(found)


def in_words(record: Tally) -> str:
    if not record.jobs:
        return "no pairing counts"
    drawn = f" drew {record.drawn}," if record.drawn else ""
    return f"won {record.won},{drawn} lost {record.lost}"
