"""Loading released and calculated grades in the form that `grades/rules.py` compares."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping
from functools import cache
from typing import Any

from django.db.models import Case, Field, Q, QuerySet, TextField, When
from django.db.models.functions import Cast, Coalesce

from tournament.classroom.grades.explanations import Explanation
from tournament.classroom.grades.hundredths import from_hundredths, hundredths
from tournament.classroom.grades.models import CalculatedGrade, Grade, Grading
from tournament.classroom.grades.rules import Mark, Overrides
from tournament.classroom.marks.text import rounded

Marks = defaultdict[int, dict[int, Mark]]
"""Grades by grading ID, and then by enrolment ID. Equal grades in a column are one object."""
# As text, so that equal rows are recognised before they are parsed.
_SANCTIONS, _RUNS = Cast("sanctions", TextField()), Cast("runs", TextField())
_NO_DETAILS: tuple[Any, ...] = ("", None, "", None, None, "", None)


def released(
    gradings: Iterable[Grading], people: Collection[int] | None = None, *, explains: bool = False
) -> Marks:
    """Load released grades. Their explanations, entries and runs are loaded only if `explains`."""
    rows = Grade.objects.filter(grading__in=[one.pk for one in gradings])
    if people is not None:
        rows = rows.filter(person__in=people)
    result = Case(When(base_reason=None, then="value"), default="base_value")
    team = Coalesce("team", "entry__team", output_field=Field())
    numbers = hundredths("value"), hundredths("most"), hundredths(result)
    fields: list[Any] = [*numbers, team, "is_provisional", "is_excused", _SANCTIONS]
    if explains:
        fields += ["reason", "outline", "base_reason", "base_outline", "entry", _RUNS]
        fields += ["basis", Cast("run_marks", TextField())]
    else:  # see `rules.new_sanctions`
        fields.append(Case(When(sanctions__isnull=True, then="reason")))
    return _load(rows.order_by("pk") if explains else rows, fields, _released)


def _released(_: int, value: int, most: int, result: int | None, *others: Any) -> Mark:
    team, is_provisional, is_excused, sanctions, reason, *details = others
    outline, base_reason, base_outline, entry, runs, basis, run_marks = details or _NO_DETAILS
    return Mark(
        from_hundredths(value),
        from_hundredths(most),
        None if result is None else from_hundredths(result),
        team,
        is_provisional,
        is_excused,
        _parsed(sanctions),
        Explanation(reason or "", outline),
        None if base_reason is None else Explanation(base_reason, base_outline),
        entry,
        _parsed(runs),
        basis=basis,
        run_marks=_parsed(run_marks),
    )


def calculated(
    gradings: Iterable[Grading],
    overrides: Mapping[int, Overrides],
    people: Collection[int] | None = None,
    *,
    explains: bool = False,
) -> Marks:
    """Load the calculated grades of the gradings.

    If `people` is given, only those students and the teams that have an override are loaded.
    """
    most = {one.pk: rounded(one.most) for one in gradings}
    rows = CalculatedGrade.objects.filter(grading__in=most)
    if people is not None:
        teams = {team for own in overrides.values() for team in own.teams}
        rows = rows.filter(Q(person__in=people) | Q(entry__team__in=teams))

    def mark(grading: int, number: int, *others: Any) -> Mark:
        team, is_provisional, sanctions, *details = others
        value, (entry, basis, *texts) = from_hundredths(number), details or [None, ""]
        numbers = (value, most[grading], value, team, is_provisional, False, _parsed(sanctions))
        return Mark(*numbers, Explanation(*texts), entry=entry, basis=basis)

    fields = [hundredths("value"), "entry__team", "is_provisional", _SANCTIONS]
    if explains:
        return _load(rows.order_by("pk"), [*fields, "entry", "basis", "reason", "outline"], mark)
    return _load(rows, fields, mark)


def unsaved(grades: Iterable[Grade]) -> dict[int, Mark]:
    """Convert the result of `calculate_grades` to a `Mark` for each enrolment ID."""
    return {
        one.person_id: Mark(
            one.value,
            one.most,
            one.value,
            one.entry.team_id if one.entry else None,
            one.is_provisional,
            sanctions=one.sanctions,
            explanation=one.explanation,
            entry=one.entry_id,
            basis=one.basis,
        )
        for one in grades
    }


def _load(rows: QuerySet[Any], fields: list[Any], mark: Callable[..., Mark]) -> Marks:
    found: Marks = defaultdict(dict)
    shared = cache(mark)
    for row in rows.values_list("person", "grading", *fields):
        found[row[1]][row[0]] = shared(*row[1:])
    return found


def _parsed(text: str | None) -> Any:
    return {} if text == "{}" else text and json.loads(text)
