"""The editor's text about earlier runs, and its list of what regrading them would do."""

from __future__ import annotations

from dataclasses import dataclass

from tournament.classroom.grades import schemes
from tournament.classroom.grades.comparison.regrade import Effect, Row
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.scheme_texts.description import runs_phrase
from tournament.core.plurals import counted
from tournament.web.release.reasons import shortened

MAX_ROWS = 25  # keeps the page under 150 kB
_EXACT = (
    "This tournament started while shares were not yet rounded, so two thirds fall short of 66.67%."
    " They will be rounded if you change the marks or regrade."
)


def earlier_runs_note(grading: Grading) -> str:
    """Return what saving does to the runs that have started, or "" if it needs no choice."""
    if not (grading.pk and grading.series):
        return _EXACT if grading.earlier_terms else ""
    days = [run.night for run in schemes.started_runs(grading) if run.night]
    if not days:
        return ""
    later = "New marks apply from the next run." if grading.series.next_at else "No run is left."
    return (
        f"{later} The marks and the late penalty of {runs_phrase(days)} stay as they are. If the"
        " maximum changes, each run keeps its percentage."
    )


@dataclass(frozen=True)
class RegradeCard:
    effect: Effect

    @property
    def summary(self) -> str:
        rows = self.effect.rows
        if not rows:
            return "No student's marks would change."
        effects = [(sum(step.effect or 0 for step in row.steps), len(row.students)) for row in rows]
        down = sum(count for effect, count in effects if effect < 0)
        up = sum(count for effect, count in effects if effect > 0)
        text = (
            f"The marks of {counted(sum(count for _, count in effects), 'student')} would change."
            f" Grades going down: {down}. Grades going up: {up}."
        )
        if len(rows) > MAX_ROWS:
            text += f" The list has the first {MAX_ROWS} of {len(rows)} rows."
        return text

    @property
    def rows(self) -> list[Row]:
        shown = self.effect.rows[:MAX_ROWS]
        return [row._replace(steps=tuple(shortened(list(row.steps)))) for row in shown]
