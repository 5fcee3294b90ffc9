"""The matches that ratings are made of, by pair of versions.

Of each a short mark is kept: how it ended for the first version, its side, and its fingerprint. So
a match that the same two repeat move by move counts once, in however many tournaments.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from operator import add

from pacman_engine.job_documents import MATCHES
from tournament.domain.tournaments.models import Job, Match, Ruling, Tournament, Winner
from tournament.domain.tournaments.states import EntryState
from tournament.results.standings.aggregates import VALID
from tournament.results.standings.points import Played

Pairs = list[tuple[int, int, list[str]]]
"""The keys of two versions, the lower one first, and the marks of their matches."""
ENDS = "wdl"
_MATCH = ("pk", "job", "red_is_first", "winner", "ruling", "end", "fingerprint")


def pairs_of(tournament: Tournament) -> Pairs:
    """Its matches that count, as they were ruled, also those that it withholds. Three queries."""
    agents = dict(tournament.entries.filter(state=EntryState.ACTIVE).values_list("pk", "agent"))
    done = Job.objects.filter(VALID, tournament=tournament).order_by()
    jobs = {
        pk: (agents[first], agents[second])
        for pk, first, second in done.values_list("pk", "first", "second")
        if first in agents and second in agents
    }
    matches = Match.objects.filter(job__tournament=tournament).order_by("pk")
    marks = defaultdict(list)
    for pk, job, red_is_first, winner, ruling, end, fingerprint in matches.values_list(*_MATCH):
        if job in jobs and ruling != Ruling.ANNULLED and (ruling or end != "void"):
            one, other = sorted(jobs[job])
            side = Winner.RED if red_is_first == (jobs[job][0] == one) else Winner.BLUE
            ended = {side: "w", Winner.DRAW: "d"}.get(ruling or winner, "l")
            marks[one, other].append(f"{ended}{side[0]}{fingerprint or pk}")
    return [(one, other, found) for (one, other), found in marks.items()]


def add_up(tournaments: Iterable[Pairs]) -> dict[tuple[int, int], list[int]]:
    """By pair the wins, draws and losses of the first."""
    matches: defaultdict[tuple[int, int], dict[str, str]] = defaultdict(dict)
    for pairs in tournaments:
        for one, other, marks in pairs:
            matches[one, other].update((mark[1:], mark[0]) for mark in marks)
    return {two: [*map([*ends.values()].count, ENDS)] for two, ends in matches.items()}


def sums_of_jobs(jobs: Iterable[Played]) -> dict[tuple[int, int], list[int]]:
    """The same by pair of entries, for pairing, which reads no matches."""
    found: defaultdict[tuple[int, int], list[int]] = defaultdict(lambda: [0, 0, 0])
    for job in jobs:
        ends = (job.first_wins, MATCHES - job.first_wins - job.second_wins, job.second_wins)
        found[job.first, job.second][:] = map(add, found[job.first, job.second], ends)
    return dict(found)
