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

from .grade_record import GradeRecord
from .hundredths import from_hundredths, hundredths
from .models import Grading
from .team_marks import Sanctions

_CALCULATED = ("reason", "outline", "is_provisional", "sanctions")
_RELEASED = (
    *("reason", "outline", "base_reason", "base_outline"),
    *("is_excused", "is_provisional", "sanctions", "runs"),
)


class Result(NamedTuple):
    """A calculated grade before overrides, with the fields of `Grade` that a comparison reads."""

    person_id: int
    entry: Entry | None
    value: Decimal
    reason: str
    outline: str
    is_provisional: bool
    sanctions: Sanctions | None
    team_id: None = None


class StoredGrades(NamedTuple):
    published: list[GradeRecord]
    results: list[Result]
    people: dict[int, Enrolment]
    teams: dict[int, Team]


def load(grading: Grading, *, with_results: bool, with_users: bool) -> StoredGrades:
    # The grades are read first, so that everyone whom they refer to is found.
    numbers = map(hundredths, ("value", "most", "base_value"))
    stored = grading.grades.order_by("pk")
    released = list(stored.values_list("person", "entry", "team", *numbers, *_RELEASED))
    columns = ("person", "entry", hundredths("value"), *_CALCULATED)
    rows = list(grading.calculated.order_by("pk").values_list(*columns)) if with_results else []
    used = {row[1] for row in (*released, *rows)}
    entries = Entry.objects.in_bulk(used - {None})
    enrolled = Enrolment.objects.filter(course=grading.course_id)
    people = {one.pk: one for one in (enrolled.select_related("user") if with_users else enrolled)}
    teams = {one.pk: one for one in Team.objects.filter(course=grading.course_id)}
    for entry in entries.values():
        if team := teams.get(entry.team_id):
            entry.team = team
    published = [
        GradeRecord(
            grading,
            people[person],
            entries.get(entry),
            teams.get(team),
            value=from_hundredths(value),
            most=from_hundredths(most),
            base_value=None if base is None else from_hundredths(base),
            **dict(zip(_RELEASED, others, strict=True)),
        )
        for person, entry, team, value, most, base, *others in released
        if person in people
    ]
    results = [
        Result(person, entries.get(entry), from_hundredths(value), *others)
        for person, entry, value, *others in rows
        if person in people
    ]
    return StoredGrades(published, results, people, teams)
