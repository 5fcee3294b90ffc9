"""The columns and rules that a team's pairings have in common on the site and in a report.

The cells differ. The site gives each match's result after any ruling, whereas the report gives it
as it was played and adds the ruling as a note.
"""

from __future__ import annotations

from tournament.domain.tournaments.models import Entry, Job
from tournament.domain.tournaments.models.matches import Side
from tournament.domain.tournaments.time_estimates import MATCHES_PER_JOB
from tournament.web.common.table_columns import Column


def _columns(result: Column) -> tuple[Column, ...]:
    matches = (Column(f"Match {index + 1}", "-") for index in range(MATCHES_PER_JOB))
    return (Column("Opponent"), result, *matches)


SITE_COLUMNS = _columns(Column("Pairing"))
REPORT_COLUMNS = _columns(Column("Result", "-"))


def opponent_in(job: Job, *, is_first: bool) -> Entry:
    return job.second if is_first else job.first


def counts_for_team(job: Job, *, is_first: bool) -> bool:
    """Return True if the pairing is part of the standings of its first team, or of its second."""
    return job.counts and (job.counts_for_first if is_first else job.counts_for_second)


def side_played(red_is_first: bool, *, is_first: bool) -> str:
    """Return the colour that a pairing's first or second team had in one of its matches."""
    return str(Side.RED if red_is_first == is_first else Side.BLUE)
