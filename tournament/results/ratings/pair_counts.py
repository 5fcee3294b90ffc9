"""The input to the rating model: match outcomes, grouped by pair of submissions.

Each match is stored as a short string, called its mark. A mark has three parts:

- The outcome for the pair's first submission.
- The colour that the first submission played, red or blue.
- A hash of the moves.

A pair's matches with the same colour and hash count only once, even if they were played in
different tournaments.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from operator import add

from pacman_engine.job.documents import MATCHES_PER_JOB
from tournament.domain.tournaments.models import Job, Match, Tournament
from tournament.domain.tournaments.rulings import MATCH_COLUMNS, team_result
from tournament.domain.tournaments.states import EntryState
from tournament.results.standings.aggregates import VALID
from tournament.results.standings.points import JobResult

Pairs = list[tuple[int, int, list[str]]]
"""A list of `(lower submission ID, higher submission ID, matches)`, one item per pair.

Each match is encoded as a short string that contains its outcome and a fingerprint of its moves.
"""
OUTCOMES = "wdl"
_JOB = ("pk", "first", "second", "first_replaced__agent", "second_replaced__agent", "extra")
_MATCH = ("pk", "job", *MATCH_COLUMNS, "fingerprint")


def pairs_of(tournament: Tournament) -> Pairs:
    """Return the outcomes of a tournament's matches, grouped by pair of submissions.

    Annulled and void matches are left out, as are the matches of withdrawn or disqualified teams.
    An instructor's ruling on a match replaces its original outcome. Results that are still hidden
    from students are included.
    """
    regular, extra = split_pairs(tournament)
    return regular + [pair for pairs in extra.values() for pair in pairs]


def split_pairs(tournament: Tournament) -> tuple[Pairs, dict[int, Pairs]]:
    """Return the match outcomes of `pairs_of`, split into regular and one-sided matches.

    A one-sided match counts only for a late submission, and is keyed by that submission's ID.
    """
    agents = dict(tournament.entries.filter(state=EntryState.ACTIVE).values_list("pk", "agent"))
    done = Job.objects.filter(VALID, tournament=tournament).order_by()
    jobs = {
        pk: (old_first or agents[first], old_second or agents[second], extra)
        for pk, first, second, old_first, old_second, extra in done.values_list(*_JOB)
        if first in agents and second in agents
    }
    matches = Match.objects.filter(job__tournament=tournament).order_by("pk")
    marks = defaultdict(list)
    for pk, job, red_is_first, winner, end, ruling, fingerprint in matches.values_list(*_MATCH):
        if job in jobs:
            first, second, extra = jobs[job]
            one, other = sorted((first, second))
            result = team_result(first == one, red_is_first, winner, end, ruling)
            if result.ruled != "void":
                mark = f"{result.ruled[0]}{result.side[0]}{fingerprint or pk}"
                marks[first if extra else 0, one, other].append(mark)
    parts: dict[int, Pairs] = {}
    for (late, one, other), found in marks.items():
        parts.setdefault(late, []).append((one, other, found))
    return parts.pop(0, []), parts


def count_outcomes(tournaments: Iterable[Pairs]) -> dict[tuple[int, int], list[int]]:
    """Return `[wins, draws, losses]` for each pair of submissions, summed over the tournaments.

    The wins and losses are those of the pair's first submission. Identical matches count once.
    """
    matches: defaultdict[tuple[int, int], dict[str, str]] = defaultdict(dict)
    for pairs in tournaments:
        for one, other, marks in pairs:
            matches[one, other].update((mark[1:], mark[0]) for mark in marks)
    return {
        pair: [*map([*outcomes.values()].count, OUTCOMES)] for pair, outcomes in matches.items()
    }


def count_job_outcomes(jobs: Iterable[JobResult]) -> dict[tuple[int, int], list[int]]:
    """Return the first entry's `[wins, draws, losses]` for each pair of entries that met in `jobs`.

    The matches are counted from each job's totals, which is cheap enough for pairing a new round.
    """
    found: defaultdict[tuple[int, int], list[int]] = defaultdict(lambda: [0, 0, 0])
    for job in jobs:
        outcomes = (
            job.first_wins,
            MATCHES_PER_JOB - job.first_wins - job.second_wins,
            job.second_wins,
        )
        found[job.first, job.second][:] = map(add, found[job.first, job.second], outcomes)
    return dict(found)
