"""The tables of tournaments, added up job by job: what the site's queries must come to."""

from __future__ import annotations

from collections.abc import Iterable

from tournament.results.standings.points import Played, Tally, tally_of


def tallies(keys: Iterable[int], jobs: Iterable[Played]) -> dict[int, Tally]:
    """The tally of every key; jobs with a team outside `keys` do not count."""
    table = {key: Tally() for key in keys}
    for job in jobs:
        if job.first in table and job.second in table:
            table[job.first] += tally_of(job, first=True)
            table[job.second] += tally_of(job, first=False)
    return table
