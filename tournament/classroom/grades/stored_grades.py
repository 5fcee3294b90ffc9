"""Loading all of a scheme's grades with their students and teams.

Joins would create a student, an entry and a team for each grade, which takes most of a page's time
in a large course. Here each is created once, and shared.
"""

from __future__ import annotations

from decimal import Decimal
from typing import Any, NamedTuple

from django.db.models.base import ModelState

from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Enrolment
from tournament.domain.tournaments.models import Entry

from .hundredths import from_hundredths, hundredths
from .models import Grade, Grading
from .team_marks import Sanctions

_OTHER_FIELDS = (
    *("reason", "outline", "base_reason", "base_outline"),
    *("is_excused", "is_provisional", "sanctions", "runs"),
)
_CALCULATED = ("reason", "outline", "is_provisional", "sanctions")
_RELEASED: tuple[Any, ...] = (
    *("person", "entry", "team", "pk"),
    *map(hundredths, ("value", "most", "base_value")),
    *_OTHER_FIELDS,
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
    published: list[Grade]
    results: list[Result]
    people: dict[int, Enrolment]
    teams: dict[int, Team]


def load(grading: Grading, *, with_results: bool, with_users: bool) -> StoredGrades:
    # The grades are read first, so that everyone whom they refer to is found.
    released = list(grading.grades.order_by("pk").values_list(*_RELEASED))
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
    published = []
    for person, entry, team, pk, value, most, base, *others in released:
        if person in people:
            fields = dict(zip(_OTHER_FIELDS, others, strict=True))
            fields |= {"value": from_hundredths(value), "most": from_hundredths(most)}
            fields["base_value"] = None if base is None else from_hundredths(base)
            related = (people[person], entries.get(entry), teams.get(team))
            published.append(new_grade(grading, *related, id=pk, **fields))
    results = [
        Result(person, entries.get(entry), from_hundredths(value), *others)
        for person, entry, value, *others in rows
        if person in people
    ]
    return StoredGrades(published, results, people, teams)


def new_grade(
    grading: Grading, person: Enrolment, entry: Entry | None, team: Team | None, **fields: Any
) -> Grade:
    """Return a grade with these fields, in a fraction of the time that its constructor takes.

    As in a query with `only`, a field that is left out is loaded when it is first read.
    """
    grade = Grade.__new__(Grade)
    grade._state = ModelState()
    grade._state.fields_cache = {"grading": grading, "person": person, "entry": entry, "team": team}
    vars(grade).update(
        fields,
        grading_id=grading.id,
        person_id=person.id,
        entry_id=entry.id if entry else None,
        team_id=team.id if team else None,
    )
    return grade
