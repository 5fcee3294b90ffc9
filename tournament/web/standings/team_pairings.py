"""The columns that a team's pairings have in common on the site and in a report.

The cells differ. The site gives each match's result after any ruling, whereas the report gives it
as it was played and adds the ruling as a note.
"""

from __future__ import annotations

from pacman_engine.job.documents import MATCHES_PER_JOB
from tournament.web.common.table_columns import Column


def _columns(result: Column) -> tuple[Column, ...]:
    matches = (Column(f"Match {index + 1}", "-") for index in range(MATCHES_PER_JOB))
    return (Column("Opponent"), result, *matches)


SITE_COLUMNS = _columns(Column("Pairing"))
REPORT_COLUMNS = _columns(Column("Result", "-"))
