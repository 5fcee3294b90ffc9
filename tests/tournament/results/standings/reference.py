"""A naive implementation of the standings, as a reference for the site's database queries."""

from __future__ import annotations

from collections.abc import Iterable

from tournament.results.standings.points import JobResult, Tally, tally_of


def tallies(keys: Iterable[int], jobs: Iterable[JobResult]) -> dict[int, Tally]:
    """Return the summed results (`Tally`) of each team in `keys`.

    Jobs that involve any other team are ignored.
    """
    table = {key: Tally() for key in keys}
    for job in jobs:
        if job.first in table and job.second in table:
            table[job.first] += tally_of(job, first=True)
            table[job.second] += tally_of(job, first=False)
    return table
