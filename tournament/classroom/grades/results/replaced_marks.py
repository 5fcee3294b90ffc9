"""The rank and marks that a team would get if its replaced submission were restored."""

from __future__ import annotations

from collections.abc import Sequence
from decimal import Decimal
from typing import NamedTuple

from tournament.classroom.grades.models import Grading
from tournament.domain.tournaments.lateness import days_late_with
from tournament.domain.tournaments.models import ReplacedSubmission, Tournament
from tournament.results.standings.selectors import standings

from .team_marks import team_marks


class Earned(NamedTuple):
    rank: int | None
    marks: dict[Grading, Decimal]


def earned_by(earlier: ReplacedSubmission, run: Tournament, gradings: Sequence[Grading]) -> Earned:
    """Return a team's rank and marks, after any late penalty, if `earlier` counted again."""
    preview, entry = run.as_restored(earlier), earlier.entry_id
    extension = run.extensions.filter(team=earlier.agent.team_id).first()
    late = {entry: days_late_with(extension, earlier.agent)} if extension else {}
    lines = standings(preview)
    marks = {
        grading: one.value
        for grading in gradings
        for one in team_marks(grading, [preview], late, lines)
        if one.entry.pk == entry
    }
    return Earned(next(line.rank for line in lines if line.entry.pk == entry), marks)
