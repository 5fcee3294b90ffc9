"""Warnings about students who were disqualified, even if in another team or grading.

A warning changes no grade. It is shown wherever the student gets marks, so that staff can decide.
Releasing a grade is such a decision, so it ends the warning for that grade.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from datetime import date
from typing import NamedTuple

from django.db.models import OuterRef, Q, Subquery

from tournament.core.plurals import listed
from tournament.domain.courses.models import Enrolment
from tournament.domain.tournaments.graded_runs import RunKey, grades
from tournament.domain.tournaments.models import Entry, Participant
from tournament.domain.tournaments.states import EntryState, TournamentState

from .models import Grade, Grading, Override
from .rules import DISQUALIFIED, Mark, Sanctions

_SEEN = "seen-"  # a prefix of keys in `Sanctions`, which has no effect on the grade


class Disqualification(NamedTuple):
    """A student's disqualification, with details of the tournament in which it happened."""

    tournament: int
    name: str
    series: int | None
    day: date | None
    entry: int = 0
    is_for_all_runs: bool = False

    def is_graded_by(self, grading: Grading) -> bool:
        return grades(grading.scope, RunKey(self.tournament, self.series, self.day))

    def concerns(self, grading: Grading | None) -> bool:
        """Return True if this disqualification is relevant to `grading` (None for the total).

        A disqualification from a single run of a series is relevant only to the gradings of that
        run.
        """
        is_for_one_run = self.series and not self.is_for_all_runs
        return not is_for_one_run or (grading is not None and self.is_graded_by(grading))

    def was_accepted_in(self, grade: Grade) -> bool:
        """Return True if staff accepted this disqualification by releasing `grade` after it."""
        is_overridden = grade.base_reason is not None and not grade.grading.is_manual
        keys = {f"{prefix}{self.entry}" for prefix in (_SEEN, DISQUALIFIED)}
        return not (is_overridden or keys.isdisjoint(grade.sanctions or ()))


ByStudent = Mapping[int, Sequence[Disqualification]]
"""Disqualifications by enrolment ID, oldest first."""


def of_course(course: int) -> ByStudent:
    # Separate queries, because with joins SQLite reads every participant of the course.
    entries = Entry.objects.filter(state=EntryState.DISQUALIFIED, tournament__course=course)
    counted = entries.exclude(tournament__state=TournamentState.CANCELLED).order_by()
    if not (keys := list(counted.values_list("pk", flat=True))):
        return {}
    enrolment = Enrolment.objects.filter(course=course, user=OuterRef("user")).order_by()
    found = Participant.objects.filter(entry__in=keys).annotate(
        person=Subquery(enrolment.values("pk"))
    )
    fields = [f"entry__tournament__{name}" for name in ("pk", "name", "series", "night")]
    fields += ["entry", "entry__is_out_of_series"]
    by_person = defaultdict(list)
    for person, *row in found.order_by("entry__tournament_id").values_list("person", *fields):
        if person:
            by_person[person].append(Disqualification(*row))
    return dict(by_person)


def describe(own: Sequence[Disqualification]) -> str:
    """Return a phrase such as "disqualified from Cup", or ""."""
    return f"disqualified from {listed([one.name for one in own], 2)}" if own else ""


def as_seen(mark: Mark, own: Sequence[Disqualification]) -> Sanctions | None:
    """Return `mark.sanctions`, adding that staff saw the student's disqualifications `own`."""
    if mark.sanctions is None:
        return None
    others = (one for one in own if f"{DISQUALIFIED}{one.entry}" not in mark.sanctions)
    return mark.sanctions | {f"{_SEEN}{one.entry}": 0.0 for one in others}


def warning(course: int, grades: Mapping[int, Grade | Mark]) -> str:
    """Return a sentence naming the disqualified students who get marks in `grades`, or ""."""
    return _sentence(_with_marks(course, grades), grades)


def new_warning(course: int, grades: Mapping[int, Grade | Mark], grading: Grading | None) -> str:
    """Like `warning`, but omit disqualifications that staff accepted by releasing a grade.

    `grading` is None for the total. Adding an override to a calculated grade is not acceptance,
    because staff may have had other reasons. Changing a manual mark brings the warning back.
    """
    if not (found := _with_marks(course, grades)):
        return ""
    stored = Grade.objects.filter(person__in=found, **{"grading": grading} if grading else {})
    released = defaultdict(list)
    for grade in stored.select_related("grading").defer("reason", "basis"):
        released[grade.person_id].append(grade)

    def is_new(one: Disqualification, new: Grade | Mark, own: list[Grade]) -> bool:
        if grading and not one.concerns(grading):
            return False
        if isinstance(new, Mark) and new.overrides and [str(new)] != list(map(str, own)):
            return True
        concerned = [grade for grade in own if one.concerns(grade.grading)]
        if accepted := list(filter(one.was_accepted_in, concerned)):
            return any(_has_marks(grade) for grade in concerned if grade not in accepted)
        return bool(concerned) or one.concerns(grading)

    cases = {
        pk: [one for one in own if is_new(one, grades[pk], released[pk])]
        for pk, own in found.items()
    }
    return _sentence({pk: own for pk, own in cases.items() if own}, grades)


def _has_marks(grade: Grade | Mark) -> bool:
    return bool(grade.value or grade.is_excused)


def _with_marks(course: int, grades: Mapping[int, Grade | Mark]) -> ByStudent:
    found = of_course(course)
    return {pk: found[pk] for pk, one in grades.items() if pk in found and _has_marks(one)}


def _sentence(found: ByStudent, grades: Mapping[int, Grade | Mark]) -> str:
    people = Enrolment.objects.select_related("user").in_bulk(list(found))
    cases = [f"{people[pk]} ({grades[pk]}; {describe(own)})" for pk, own in found.items()]
    return f"These students were disqualified, but do not get 0: {listed(cases)}." if cases else ""


def surviving_overrides(entry: Entry) -> str:
    """Return a sentence about the overrides that still give a disqualified team marks, or ""."""
    if not entry.tournament.entries.filter(pk=entry.pk, state=EntryState.DISQUALIFIED).exists():
        return ""
    run = entry.tournament
    graded = Q(grading__in=[one for one in run.course.gradings.all() if one.is_for(run)])
    users = entry.participants.values("user")
    theirs = Q(team=entry.team_id) | Q(person__user__in=users)
    found = Override.objects.filter(graded, theirs, Q(value__gt=0) | Q(kind=Override.Kind.EXCUSE))
    related = found.select_related("grading", "team", "person__user").order_by("pk")
    if not (cases := [f"{one.person or one.team} in “{one.grading}”" for one in related]):
        return ""
    return f"These overrides still apply after the disqualification: {listed(cases)}."
