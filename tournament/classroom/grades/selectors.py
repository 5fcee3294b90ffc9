"""Queries for published grades, and for how they differ from the currently calculated grades."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass
from typing import Any

from django.db.models import Exists, OuterRef, Q
from django.db.models.lookups import GreaterThan

from tournament.classroom.disputes.selectors import open_disputes
from tournament.domain.agents.enrolled_people import people
from tournament.domain.courses.models import Course, CourseRole, Enrolment
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import AuditEvent
from tournament.domain.tournaments.selectors import TodoItem
from tournament.domain.tournaments.states import EntryState, JobState, TournamentState

from .calculation import calculate_grades, source_tournaments
from .models import Grade, Grading

_GRADE_CHANGING_ACTIONS = (
    "rule",
    "drop",
    "count",
    "requeue",
    "enter",
    "reinstate",
    "participants",
    *EntryState.values,
)


@dataclass(frozen=True)
class Change:
    person: Enrolment
    old: Grade | None
    new: Grade | None


@dataclass(frozen=True)
class Preview:
    """The grades that publishing would store now, compared with the published grades.

    `changes` lists the people whose grade would change. `causes` has the audit events since the
    last publication that can affect grades.
    """

    grades: list[Grade]
    changes: list[Change]
    causes: list[AuditEvent]
    differs: bool  # True even if only an explanation differs

    @property
    def digest(self) -> str:
        """The SHA-256 hex digest of the grades, used to check that they still match the preview."""
        return hashlib.sha256(repr(_comparable(self.grades)).encode()).hexdigest()


def published(grading: Grading) -> list[Grade]:
    return list(grading.grades.select_related("person__user", "entry__team").order_by("pk"))


def preview_of(grading: Grading) -> Preview:
    before, grades = published(grading), calculate_grades(grading)
    old, new = ({one.person: one for one in side} for side in (before, grades))
    both = (Change(person, old.get(person), new.get(person)) for person in new | old)
    changes = [one for one in both if str(one.old) != str(one.new)]
    causes = []
    if grading.published_at:
        events = AuditEvent.objects.filter(
            action__in=_GRADE_CHANGING_ACTIONS, at__gt=grading.published_at
        )
        causes = list(events.filter(tournament__in=source_tournaments(grading)))
    return Preview(grades, changes, causes, _comparable(before) != _comparable(grades))


def publication_blocker(grading: Grading) -> str:
    """Return the reason why the grades cannot be published now, or "" if they can."""
    for tournament in source_tournaments(grading):
        if tournament.state != TournamentState.FINISHED:
            return f"{tournament} has not finished."
        if tournament.jobs.filter(state=JobState.UNDECIDED).exists():
            return f"A pairing in {tournament} could not be completed and needs a decision."
    if grading.tournament.withholds:
        return f"The results of {grading.tournament} are not public, and grades would reveal them."
    playing = grading.tournament.entries.filter(team__is_baseline=True, state=EntryState.ACTIVE)
    if grading.tournament.system == System.BASELINES and not playing.exists():
        return "All baselines were removed from the tournament, so no result counts. Reinstate one."
    if grading.for_baselines and not playing.filter(team__in=grading.baselines).exists():
        return "All the chosen baselines were removed from the tournament. Edit the grading scheme."
    return ""


def unresolved_issues(grading: Grading) -> list[str]:
    """Return a message for each unresolved issue that could still change the grades.

    An issue is either a team's pending deadline extension or an open dispute about a match.
    """
    extended = grading.tournament.extensions.filter(outcome="").select_related("team")
    disputes = open_disputes().filter(job__tournament=grading.tournament).select_related("team")
    return [
        *(f"{one.team} has an extension." for one in extended),
        *(f"{one.team} has an open dispute." for one in disputes),
    ]


def ungraded(grading: Grading, grades: list[Grade]) -> list[Enrolment]:
    graded = {one.person_id for one in grades}
    students = people(grading.tournament.course_id).filter(role=CourseRole.STUDENT)
    return list(students.exclude(pk__in=graded))


def grades_to_export(grading: Grading) -> list[Grade]:
    """Return the published grades, or the currently calculated ones if none are published."""
    return published(grading) if grading.published_at else calculate_grades(grading)


def export_warning(grading: Grading) -> str:
    if not grading.published_at:
        return f"These grades have not been published. {publication_blocker(grading)}"
    differ = preview_of(grading).changes
    return (
        "The file contains the grades as they were published. Later changes are not included."
        if differ
        else ""
    )


def export_rows(grading: Grading) -> list[dict[str, Any]]:
    return [
        {
            "full_name": str(one.person),
            "email": one.person.address,
            "login": one.person.login,
            "number": one.person.number,
            "team": one.entry.team.name if one.entry else "",
            "grade": float(one.value),
            "out_of": float(one.most),
            "reason": one.reason.replace("\n", " "),
        }
        for one in grades_to_export(grading)
    ]


def own_grades(user: int, course: Course) -> list[Grade]:
    found = Grade.objects.filter(person__user=user, person__course=course).order_by("-grading")
    grades = found.select_related("grading__tournament", "entry__team")
    return [one for one in grades if not one.grading.tournament.withholds]


def todo_items(course: Course) -> list[TodoItem]:
    """Return a to-do item for each grading scheme whose results changed after publication.

    Runs one query.
    """
    same = Q(tournament=OuterRef("tournament")) | Q(
        GreaterThan(OuterRef("nights"), 1),
        tournament__series=OuterRef("tournament__series"),
        tournament__night__lt=OuterRef("tournament__night"),
    )
    since = AuditEvent.objects.filter(
        same, action__in=_GRADE_CHANGING_ACTIONS, at__gt=OuterRef("published_at")
    )
    return [
        TodoItem(
            f"{one}: results have changed since the grades were published", one.get_absolute_url()
        )
        for one in Grading.objects.filter(Exists(since), tournament__course=course)
    ]


def _comparable(grades: list[Grade]) -> list[tuple[int, str, str]]:
    return sorted((one.person_id, str(one), one.reason) for one in grades)
