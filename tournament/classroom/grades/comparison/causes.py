"""The labels that say why a recalculated grade differs from the released one."""

from __future__ import annotations

from tournament.classroom.grades.calculation import graded_tournaments
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.rules import LATE, Mark, new_sanctions
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import EntryState

from .preview import Change


def cause_of(row: Change, correction: str = "", other_event: str = "") -> str:
    """`correction` names a change to the team's own results since the release, and `other_event`
    any other change to the graded tournaments. They are used only where the result has changed.
    """
    old, new, column = row.old, row.recalculated, row.column
    if not old:
        return ""
    if added := new and new_sanctions(old, new):
        return "Late penalty" if all(key.startswith(LATE) for key in added) else "Team disqualified"
    if column.grading.is_manual:
        if row.is_kept or (row.has_moved and new and new.team):
            return f"Not in {column.teams.get(old.team)} when that team was marked"
        return "Changed by staff"
    if not row.is_kept and (override := _override_change(old, row.new)):
        return override
    if (entry := column.entries.get(old.entry)) and entry.state == EntryState.WITHDRAWN:
        return "Team withdrawn"
    if new and (runs := _new_runs(column.grading, old)):
        if row.is_kept:
            return "Released before the last run"
        label = f"{len(runs)} new runs" if runs[1:] else f"New run ({runs[0].night:%-d %b})"
        return f"{label} and {correction.lower()}" if correction else label
    return _other_cause(old, new) or correction or other_event or "Results or marks changed"


def _override_change(old: Mark, new: Mark | None) -> str:
    """Return "" unless an override is certain to have changed the grade."""
    if new is None:
        return "Override removed" if old.result is None else ""
    before, after = (one.is_excused or one.value != one.result for one in (old, new))
    if before != after:
        return "Override added" if after else "Override removed"
    if old.result == new.result:
        return "Override changed" if after else ""
    # An unchanged override adds the same marks, unless it is scaled or reaches a limit.
    is_exact = old.most == new.most and all(0 < one.value < one.most for one in (old, new))
    added = {one.value - (one.result or 0) for one in (old, new)}
    return "Override changed" if is_exact and len(added) > 1 else ""


def _other_cause(old: Mark, new: Mark | None) -> str:
    if new and old.team == new.team:
        return "Maximum changed" if old.most != new.most else ""
    if old.team:
        return "No longer graded with the same team"
    return "Now graded with this team" if new else "No result"


def _new_runs(grading: Grading, old: Mark) -> list[Tournament]:
    """Return the runs that a series has gained since the results in `old` were released."""
    if not grading.series_id or old.runs is None:
        return []
    return [run for run in graded_tournaments(grading) if run.pk not in old.runs]
