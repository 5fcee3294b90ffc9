"""Disqualifications by student, which follow the student into other teams and columns.

They change no grade by themselves. They are shown wherever the student gets marks, so that staff
can decide.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from datetime import date
from typing import NamedTuple

from django.db.models import OuterRef, Q, Subquery

from tournament.core.plurals import listed
from tournament.domain.courses.models import Enrolment
from tournament.domain.tournaments.models import Entry, Participant
from tournament.domain.tournaments.states import EntryState, TournamentState

from .models import Grade, Grading, Override
from .rules import Mark


class Disqualification(NamedTuple):
    """The fields describe the tournament from which the student's team was disqualified."""

    tournament: int
    name: str
    series: int | None
    day: date | None

    def is_graded_by(self, grading: Grading) -> bool:
        if not (self.day and self.series and self.series == grading.series_id):
            return self.tournament == grading.tournament_id
        return grading.covers(self.day)


ByStudent = Mapping[int, Sequence[Disqualification]]
"""Disqualifications by enrolment ID, oldest first."""


def of_course(course: int) -> ByStudent:
    # Subqueries, because with joins SQLite reads every participant of the course.
    entries = Entry.objects.filter(state=EntryState.DISQUALIFIED, tournament__course=course)
    counted = entries.exclude(tournament__state=TournamentState.CANCELLED).order_by()
    enrolment = Enrolment.objects.filter(course=course, user=OuterRef("user")).order_by()
    found = Participant.objects.filter(entry__in=counted.values("pk")).annotate(
        person=Subquery(enrolment.values("pk"))
    )
    fields = (f"entry__tournament__{name}" for name in ("pk", "name", "series", "night"))
    by_person = defaultdict(list)
    for person, *row in found.order_by("entry__tournament_id").values_list("person", *fields):
        if person:
            by_person[person].append(Disqualification(*row))
    return dict(by_person)


def describe(own: Sequence[Disqualification]) -> str:
    """Return a phrase such as "disqualified from Cup", or ""."""
    return f"disqualified from {listed([one.name for one in own], 2)}" if own else ""


def warning(course: int, grades: Mapping[int, Grade | Mark]) -> str:
    """Return a sentence about the disqualified students whom `grades` give marks, or ""."""
    found = of_course(course)
    marked = [pk for pk, one in grades.items() if pk in found and (one.value or one.is_excused)]
    people = Enrolment.objects.select_related("user").in_bulk(marked)
    cases = [f"{people[pk]} ({grades[pk]}; {describe(found[pk])})" for pk in marked]
    return f"These students were disqualified, but do not get 0: {listed(cases)}." if cases else ""


def surviving_overrides(entry: Entry) -> str:
    """Return a sentence about the overrides that still give a disqualified team marks, or ""."""
    if not entry.tournament.entries.filter(pk=entry.pk, state=EntryState.DISQUALIFIED).exists():
        return ""
    run = entry.tournament
    graded = Q(grading__tournament=run) | Q(grading__series=run.series_id or 0)
    users = entry.participants.values("user")
    theirs = Q(team=entry.team_id) | Q(person__user__in=users)
    found = Override.objects.filter(graded, theirs, Q(value__gt=0) | Q(kind=Override.Kind.EXCUSE))
    related = found.select_related("grading", "team", "person__user").order_by("pk")
    if not (cases := [f"{one.person or one.team} in “{one.grading}”" for one in related]):
        return ""
    return f"These overrides still apply after the disqualification: {listed(cases)}."
