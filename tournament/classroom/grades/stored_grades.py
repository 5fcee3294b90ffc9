"""Loading all of a scheme's grades with their students and teams.

Joins would create a student, an entry and a team for each grade, which takes most of a page's time
in a large course. Here each is created once, and shared.
"""

from __future__ import annotations

from decimal import Decimal
from typing import NamedTuple

from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Enrolment
from tournament.domain.tournaments.models import Entry

from .hundredths import from_hundredths, hundredths
from .models import Grade, Grading
from .team_marks import Sanctions


class Result(NamedTuple):
    """A calculated grade before overrides, with the fields of `Grade` that a comparison reads."""

    person_id: int
    entry: Entry | None
    value: Decimal
    reason: str
    sanctions: Sanctions | None
    team_id: None = None


class StoredGrades(NamedTuple):
    published: list[Grade]
    results: list[Result]
    people: dict[int, Enrolment]
    teams: dict[int, Team]


def load(grading: Grading, *, with_results: bool) -> StoredGrades:
    # The grades are read first, so that everyone whom they refer to is found.
    published = list(grading.grades.order_by("pk"))
    fields = ("person", "entry", hundredths("value"), "reason", "sanctions")
    rows = list(grading.calculated.order_by("pk").values_list(*fields)) if with_results else []
    used = {one.entry_id for one in published} | {row[1] for row in rows}
    entries = Entry.objects.in_bulk(used - {None})
    enrolled = Enrolment.objects.filter(course=grading.course_id).select_related("user")
    people = {one.pk: one for one in enrolled.defer("user__last_login", "user__date_joined")}
    teams = {one.pk: one for one in Team.objects.filter(course=grading.course_id)}
    for entry in entries.values():
        if team := teams.get(entry.team_id):
            entry.team = team
    published = [one for one in published if one.person_id in people]
    for one in published:
        attach(one, people[one.person_id], entries.get(one.entry_id), teams.get(one.team_id or 0))
    results = [
        Result(person, entries.get(entry), from_hundredths(value), reason, sanctions)
        for person, entry, value, reason, sanctions in rows
        if person in people
    ]
    return StoredGrades(published, results, people, teams)


def attach(grade: Grade, person: Enrolment, entry: Entry | None, team: Team | None) -> None:
    """Set a grade's related objects, without the checks that make an assignment slow."""
    grade.person_id = person.pk
    grade.entry_id, grade.team_id = entry.pk if entry else None, team.pk if team else None
    grade._state.fields_cache.update(person=person, entry=entry, team=team)
