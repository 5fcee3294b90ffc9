"""Deciding whether a grading's released grades are out of date.

The released grades are compared with the grades that a release would store. Nothing records what
has happened in between, so a change that is undone leaves nothing to release.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence

from tournament.classroom.grades import overrides
from tournament.classroom.grades.models import Grade, Grading
from tournament.classroom.grades.rules import decide
from tournament.classroom.marks.text import rounded
from tournament.domain.agents.models import Membership, Team
from tournament.domain.courses.models import Enrolment

from . import stored_grades
from .decision_text import explained
from .preview import Change, Column


def rows(
    grading: Grading,
    grades: Sequence[Grade] | None = None,
    *,
    only: Collection[int] | None = None,
    with_users: bool = False,
) -> list[Change]:
    """Return a row for each student that compares the released grade with the new one.

    The new grades are `grades`, or else the stored ones. `only` has the enrolment IDs to compare.
    """
    pk, own = grading.pk, overrides.of_grading(grading)
    released = stored_grades.released([grading], only, explains=True)[pk]
    if grades is None:
        results = stored_grades.calculated([grading], {pk: own}, only, explains=True)[pk]
    else:
        results = stored_grades.unsaved(grades)
    # The grades are read first, so that everyone whom they refer to is found.
    enrolled = Enrolment.objects.filter(course=grading.course_id)
    people = (enrolled.select_related("user") if with_users else enrolled).in_bulk(only)
    members = Membership.objects.filter(course=grading.course_id)
    if only is not None:
        members = members.filter(user__in=[one.user_id for one in people.values()])
    current = dict(members.values_list("user", "team"))
    marks = [*released.values(), *results.values()]
    used = {*(mark.team for mark in marks), *current.values(), *own.members.values()} - {None}
    column, found = Column(grading, Team.objects.in_bulk(used), marks), []
    left = {pk for pk, person in people.items() if person.has_left}
    for key, decision in decide(released, results, own, rounded(grading.most), left).items():
        if person := people.get(key):
            old, new, _ = decision = explained(decision, is_manual=grading.is_manual)
            team = (new and new.team) or (old and old.team) or current.get(person.user_id)
            found.append(
                Change(column, person, column.teams.get(team), decision, key in own.people)
            )
    return found


def update_status(grading: Grading) -> None:
    """Update `has_unpublished_changes`, which pages that list many gradings read.

    Call it with the course locked, after changing a grading's calculated grades or overrides.
    """
    if current := Grading.objects.filter(pk=grading.pk).exclude(published_at=None).first():
        grading.has_unpublished_changes = differs = any(row.differs for row in rows(current))
        if differs != current.has_unpublished_changes:
            Grading.objects.filter(pk=grading.pk).update(has_unpublished_changes=differs)
