"""Display data for lists of extra time."""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import datetime
from typing import NamedTuple, cast

from django.db.models import Q
from django.template.defaultfilters import date
from django.urls import reverse
from django.utils.timezone import localtime

from tournament.classroom.series.models import Series
from tournament.classroom.series.planned_deadlines import FutureRun, future_runs
from tournament.core.plurals import counted
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Course, Enrolment
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.models import (
    GRANTED,
    HIDDEN,
    Accommodation,
    Extension,
    PlannedExtension,
    Tournament,
)
from tournament.domain.tournaments.states import TournamentState

NO_EFFECT = "No effect: the tournament's deadline is later."


class Tag(NamedTuple):
    label: str
    css_class: str = "tag"


@dataclass(frozen=True)
class ExtraTimeRow:
    """Extra time of any kind. `until` is None if it applies to every deadline."""

    holder: Team | Enrolment
    name: str
    url: str
    source: Extension | PlannedExtension | Accommodation
    until: datetime | None
    status: str = ""
    revoke_url: str = ""
    penalty_url: str = ""
    is_open: bool = True
    is_for_this_tournament: bool = False  # the row is shown on its own tournament's page

    @property
    def duration(self) -> str:
        hours = self.source.hours
        more = f"{counted(hours or 0, 'hour')} more"
        if self.until is None:
            return more
        until = f"Until {date(localtime(self.until), 'D j M, H:i T')}"
        is_combined = self._includes_accommodation or self._includes_window
        return f"{until} ({more})" if hours and not is_combined else until

    @property
    def is_penalised(self) -> bool:
        if isinstance(self.source, Extension):
            return deadlines.deadline_of(self.source).has_penalty
        return isinstance(self.source, PlannedExtension) and self.source.is_penalised

    @property
    def tags(self) -> list[Tag]:
        if isinstance(self.source, Accommodation):
            return []
        tags = {
            Tag("Late window"): self._includes_window,
            Tag("Late penalty", "tag tone-warn"): self.is_penalised,
            Tag("Counts for all teams"): self.source.counts_for_all and not self._includes_window,
            Tag("For every deadline"): self._includes_accommodation,
        }
        return [tag for tag, applies in tags.items() if applies]

    @property
    def has_buttons(self) -> bool:
        return bool(self.revoke_url or self.penalty_url)

    @property
    def _includes_accommodation(self) -> bool:
        return isinstance(self.source, Extension) and self.source.accommodated_until is not None

    @property
    def _includes_window(self) -> bool:
        return isinstance(self.source, Extension) and self.source.window_until is not None


def rows_of_course(course: Course) -> list[ExtraTimeRow]:
    return _rows(course, Q(tournament__course=course), Q(series__course=course), Q())


def rows_of_source(source: Tournament | Series) -> list[ExtraTimeRow]:
    """Return rows for the extensions in a tournament or series, and the course's accommodations."""
    if isinstance(source, Tournament):
        rows = _rows(source.course, Q(tournament=source), Q(pk=None), Q())
        url = source.get_absolute_url()
        return [replace(row, is_for_this_tournament=row.url == url) for row in rows]
    return _rows(source.course, Q(tournament__series=source), Q(series=source), Q())


def rows_of_student(person: Enrolment, team: Team | None) -> list[ExtraTimeRow]:
    of_team = Q(team=team.pk if team else 0)
    return _rows(person.course, of_team, of_team, of_team | Q(person=person))


def granted_row(granted: Extension | PlannedExtension) -> ExtraTimeRow:
    if isinstance(granted, Extension):
        return row_of(granted)
    return _planned_row(granted, set(future_runs(granted.series.course)))


def standing_rows(team: Team) -> list[ExtraTimeRow]:
    """Return the accommodations of a team and its members, which only instructors may see."""
    held = Q(team=team) | Q(person__user__in=team.memberships.values("user"))
    found = Accommodation.objects.filter(held, course=team.course_id)
    return list(map(_standing_row, found.select_related("person__user", "team")))


def _rows(course: Course, one_off: Q, planned: Q, standing: Q) -> list[ExtraTimeRow]:
    """Return rows for open extensions, then accommodations, then ended extensions.

    The extensions that end nearest to now come first. An ended extension that came from an
    accommodation alone is left out.
    """
    is_listed = GRANTED | Q(outcome="") | Q(window_until__isnull=False)
    extensions = Extension.objects.filter(one_off, is_listed)
    rows = [row_of(one) for one in extensions.select_related("team", "tournament")]
    future = PlannedExtension.objects.filter(planned).select_related("team", "series__course")
    scheduled = set(future_runs(course)) if future else set()
    rows += [_planned_row(one, scheduled) for one in future]
    rows.sort(key=lambda row: row.until or HIDDEN)
    held = course.accommodations.filter(standing).select_related("person__user", "team")
    return [
        *(row for row in rows if row.is_open),
        *map(_standing_row, held),
        *(row for row in rows[::-1] if not row.is_open),
    ]


def row_of(extension: Extension) -> ExtraTimeRow:
    tournament, key = extension.tournament, [extension.pk]
    is_final = extension.outcome or not extension.is_personal
    can_revoke = not is_final and (extension.one_off_until or tournament.started_at)
    can_have_penalty = extension.one_off_until or extension.window_until
    return ExtraTimeRow(
        extension.team,
        tournament.name,
        tournament.get_absolute_url(),
        extension,
        extension.until,
        _status(extension),
        reverse("extensions:revoke", args=key) if can_revoke else "",
        reverse("extensions:penalty", args=key) if can_have_penalty else "",
        is_open=not extension.outcome,
    )


def _standing_row(one: Accommodation) -> ExtraTimeRow:
    holder = cast("Team | Enrolment", one.person or one.team)
    revoke_url = reverse("extensions:revoke_accommodation", args=[one.pk])
    return ExtraTimeRow(holder, "Every deadline", "", one, None, revoke_url=revoke_url)


def _status(extension: Extension) -> str:
    tournament, closes = extension.tournament, extension.tournament.submissions_close_at
    if extension.outcome:
        return extension.outcome
    if tournament.state == TournamentState.CANCELLED:
        return "No effect: the tournament was cancelled."
    if not tournament.started_at:
        return NO_EFFECT if closes and extension.until <= closes else ""
    return "" if deadlines.is_open(extension.until) else "Waiting to enter the tournament."


def _planned_row(planned: PlannedExtension, scheduled: set[FutureRun]) -> ExtraTimeRow:
    series, status = planned.series, ""
    run = FutureRun(series, planned.day)
    if run not in scheduled:
        status = "No effect: this run is not scheduled."
    elif series.teams and planned.team_id not in series.teams:
        status = "No effect: the team is not in this tournament."
    elif planned.until <= run.deadline:
        status = NO_EFFECT
    revoke_url = reverse("extensions:revoke_planned", args=[planned.pk])
    url = series.get_absolute_url()
    return ExtraTimeRow(planned.team, str(run), url, planned, planned.until, status, revoke_url)
