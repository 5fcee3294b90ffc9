"""Display data for lists of extensions."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from django.urls import reverse

from tournament.classroom.series.run_extensions import FutureRun, future_runs
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Course
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.models import GRANTED, Extension, PlannedExtension
from tournament.domain.tournaments.states import TournamentState

NO_EFFECT = "No effect: the tournament's deadline is later."


@dataclass(frozen=True)
class ExtensionRow:
    """An extension or a planned extension. `revoke_url` is empty once it has been processed."""

    source: Extension | PlannedExtension
    name: str
    url: str
    status: str
    revoke_url: str
    penalty_url: str = ""
    accommodated_until: datetime | None = None
    can_revoke: bool = True


def course_rows(course: Course, team: Team | None) -> list[ExtensionRow]:
    """Return the open extensions, earliest first, and then the ended ones, latest first.

    Ended extensions that came from an accommodation alone are left out.
    """
    extensions = Extension.objects.filter(tournament__course=course)
    planned = PlannedExtension.objects.filter(series__course=course)
    if team:
        extensions, planned = extensions.filter(team=team), planned.filter(team=team)
    extensions = extensions.filter(GRANTED) | extensions.filter(outcome="")
    scheduled = set(future_runs(course))
    rows = [row_of(one) for one in extensions.select_related("team", "tournament")]
    rows += [
        _planned_row(one, scheduled) for one in planned.select_related("team", "series__course")
    ]
    rows.sort(key=lambda row: row.source.until)
    return [row for row in rows if row.revoke_url] + [r for r in rows[::-1] if not r.revoke_url]


def row_of(extension: Extension) -> ExtensionRow:
    tournament, key = extension.tournament, [extension.pk]
    return ExtensionRow(
        extension,
        tournament.name,
        tournament.get_absolute_url(),
        _status(extension),
        "" if extension.outcome else reverse("extensions:revoke", args=key),
        reverse("extensions:penalty", args=key) if extension.one_off_until else "",
        extension.accommodated_until,
        can_revoke=not extension.outcome and bool(extension.one_off_until or tournament.started_at),
    )


def _status(extension: Extension) -> str:
    tournament, closes = extension.tournament, extension.tournament.submissions_close_at
    if extension.outcome:
        return extension.outcome
    if tournament.state == TournamentState.CANCELLED:
        return "No effect: the tournament was cancelled."
    if not tournament.started_at:
        return NO_EFFECT if closes and extension.until <= closes else ""
    return "" if deadlines.is_open(extension.until) else "Waiting to enter the tournament."


def _planned_row(planned: PlannedExtension, scheduled: set[FutureRun]) -> ExtensionRow:
    series, status = planned.series, ""
    run = FutureRun(series, planned.day)
    if run not in scheduled:
        status = "No effect: this run is not scheduled."
    elif series.teams and planned.team_id not in series.teams:
        status = "No effect: the team is not in this series."
    elif planned.until <= run.deadline:
        status = NO_EFFECT
    revoke_url = reverse("extensions:revoke_planned", args=[planned.pk])
    return ExtensionRow(planned, str(run), series.get_absolute_url(), status, revoke_url)
