"""The reason that the *Release* page gives for a grade, using the tournaments' activity logs."""

from __future__ import annotations

from django.db.models import prefetch_related_objects

from tournament.classroom.grades.comparison.causes import cause_of
from tournament.classroom.grades.comparison.preview import Change
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.selectors import causes_of_changes
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.models import AuditEvent

_EVENTS: dict[str, str] = {
    Action.LATE_ENTRY: "Results changed after extra time",
    Action.PENALTY: "A late penalty changed",
    Action.PARTICIPANTS: "Participation corrected",
    Action.WITHDRAW: "A team was withdrawn",
    Action.DISQUALIFY: "A team was disqualified",
    Action.REINSTATE: "A team was reinstated",
}


class Reasons:
    def __init__(self, grading: Grading) -> None:
        self._events = causes_of_changes(grading)
        prefetch_related_objects(self._events, "job__first", "job__second")

    def of(self, row: Change) -> str:
        """Return "" if a release changes nothing about the grade."""
        old, new = row.old, row.new
        if not old:
            return "First release"
        if row.changes_value or row.is_kept:
            # A change to a run that the released grade did not include is part of the new run.
            events = [one for one in self._events if not old.runs or one.tournament_id in old.runs]
            is_corrected = any(_is_about(one, row) for one in events)
            others = {_EVENTS.get(one.action, "Another team's result changed") for one in events}
            other = others.pop() if len(others) == 1 else ""
            return cause_of(row, "Corrected result" if is_corrected else "", other)
        return "Becomes final" if new and old.is_provisional and not new.is_provisional else ""


def _is_about(event: AuditEvent, row: Change) -> bool:
    job = event.job
    return bool(job and row.team and row.team.pk in (job.first.team_id, job.second.team_id))
