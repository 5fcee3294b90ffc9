"""Loading of overrides, and their effect on calculated grades."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from typing import NamedTuple

from django.db.models import F, Q, QuerySet

from tournament.classroom.marks.text import format_score, rounded
from tournament.core.number_parsing import format_number

from .explanations import Explanation, Kind
from .hundredths import from_hundredths, hundredths
from .models import Grading, Override

ZERO = Decimal("0.00")
EXCUSED = "EX"
"""The text that stands for an excuse in a cell of the gradebook or of a spreadsheet."""
_SET, _ADJUST = Override.Kind.SET.value, Override.Kind.ADJUST.value
_EXCUSE = Override.Kind.EXCUSE.value
# A comment is shown in double quotation marks.
_NESTED_QUOTES = str.maketrans(
    "“”", "\N{LEFT SINGLE QUOTATION MARK}\N{RIGHT SINGLE QUOTATION MARK}"
)


class Mark(NamedTuple):
    """One student's grade, with the primary key of the team that the student is graded with."""

    value: Decimal
    team: int | None = None
    explanation: Explanation = Explanation()
    is_overridden: bool = False
    is_excused: bool = False


class Rule(NamedTuple):
    """The fields of an `Override` that affect a grade. A manual column has one for each student."""

    kind: str
    value: Decimal
    maximum: Decimal | None
    is_extra_credit: bool
    comment: str
    team_id: int | None


@dataclass
class SchemeOverrides:
    """The overrides of one grading scheme, by the primary key of the enrolment or team."""

    people: dict[int, Rule] = field(default_factory=dict)
    teams: dict[int, Rule] = field(default_factory=dict)
    members: dict[int, int] = field(default_factory=dict)  # the `OverrideMember` rows' teams
    is_manual: bool = False
    is_series: bool = False
    explains: bool = True  # False saves the time to write explanations that nobody reads

    def of_team(self, person: int, team: int | None) -> Rule | None:
        """Return the team's override of a student who is graded with `team`.

        In a series that team changes from run to run, so only the recorded members count.
        """
        return self.teams.get((self.members.get(person) if self.is_series else team) or 0)


def of_course(
    course_id: int, *, person: int | None = None, explains: bool = True
) -> defaultdict[int, SchemeOverrides]:
    """Return a course's overrides by the primary key of their grading scheme.

    If `person` is given, the individual overrides of other students are left out.
    """
    found = Override.objects.filter(grading__course=course_id)
    return _load(found.filter(Q(person=person) | Q(person=None)) if person else found, explains)


def of_scheme(grading: Grading) -> SchemeOverrides:
    return _load(grading.overrides.all())[grading.pk]


def published_overrides(grades: list[int]) -> QuerySet[Override]:
    """Return the individual overrides that are part of the published grades with these keys."""
    return Override.objects.filter(
        person__grades__in=grades,
        grading=F("person__grades__grading"),
        changed_at__lte=F("person__grades__published_at"),
    )


def apply(
    overrides: SchemeOverrides, calculated: Mapping[int, Mark], maximum: Decimal
) -> dict[int, Mark]:
    """Return a scheme's grades after overrides, by the enrolment's primary key.

    `calculated` must have all of the scheme's calculated grades. A team's override applies to its
    recorded members. In a single tournament, the students who are graded with the team take their
    place, so that a correction of the participants moves the override too.
    """
    graded = set() if overrides.is_series else {mark.team for mark in calculated.values()}
    teams = {person: team for person, team in overrides.members.items() if team not in graded}
    found = {}
    for person in dict.fromkeys([*calculated, *teams, *overrides.people]):
        base = calculated.get(person)
        team = (base.team if base else None) or teams.get(person)
        if mark := apply_to_student(overrides, person, team, base, maximum):
            found[person] = mark
    return found


def apply_to_student(
    overrides: SchemeOverrides, person: int, team: int | None, base: Mark | None, maximum: Decimal
) -> Mark | None:
    """Apply the team's override to `base`, and then the student's. None means no grade."""
    mark = base._replace(team=team) if base else None
    for override in (overrides.of_team(person, team), overrides.people.get(person)):
        if override:
            before = mark.value if mark else ZERO
            value, reason = _value_after(override, before, maximum), Explanation()
            is_excused = override.kind == _EXCUSE
            if overrides.explains:
                line = _explain(override, before, maximum, is_manual=overrides.is_manual)
                stands_alone = is_excused or (overrides.is_manual and override.kind == _SET)
                reason = line if stands_alone or not mark else mark.explanation.followed_by(line)
            mark = Mark(value, team, reason, True, is_excused)
    return mark


def scaled_value(override: Override | Rule, maximum: Decimal) -> Decimal:
    """Return the override's value in proportion to the scheme's current maximum."""
    factor = maximum / override.maximum if override.maximum else 1
    return rounded(override.value * factor)


def describe(override: Override | Rule, maximum: Decimal) -> str:
    """Return a phrase such as "set to 80 of 100" or "5 marks added"."""
    if override.kind == _EXCUSE:
        return "excused"
    value = scaled_value(override, maximum)
    if override.kind == _SET:
        return f"set to {format_score(value, maximum)}"
    marks = f"{format_number(abs(value))} mark{'' if abs(value) == 1 else 's'}"
    return f"{marks} {'deducted' if value < 0 else 'added'}"


def _value_after(override: Rule, before: Decimal, maximum: Decimal) -> Decimal:
    if override.kind == _EXCUSE:
        return ZERO
    value = scaled_value(override, maximum)
    if override.kind == _SET:
        return value
    exact = before + value
    return rounded(
        max(exact if override.is_extra_credit else min(exact, max(before, maximum)), ZERO)
    )


def _explain(override: Rule, before: Decimal, maximum: Decimal, *, is_manual: bool) -> Explanation:
    value = _value_after(override, before, maximum)
    if override.kind == _EXCUSE:
        text = "You are excused, so this does not count towards your total"
    elif is_manual and override.kind == _SET:
        work = "your team's work" if override.team_id else "your work"
        text = f"The course staff gave {work} {format_score(value, maximum)}"
    else:
        text = f"{'Team' if override.team_id else 'Individual'} override: "
        text += describe(override, maximum)
    if override.kind == _ADJUST:
        is_exact = value == before + scaled_value(override, maximum)
        text += f", {'giving' if is_exact else 'limited to'} {format_score(value, maximum)}"
    comment = override.comment.translate(_NESTED_QUOTES)
    sentences = f"{text}. Comment: “{comment}”" if comment else f"{text}."
    return Explanation.line(sentences, kind=Kind.WHOLE)


def _load(
    overrides: QuerySet[Override], explains: bool = True
) -> defaultdict[int, SchemeOverrides]:
    # A team's override has one row for each member.
    numbers = (hundredths(name) for name in ("value", "maximum", "grading__manual_maximum"))
    keys = ("grading", "grading__series", "person", "team", "members__person")
    rows = overrides.order_by("pk", "members__person_id")
    found: defaultdict[int, SchemeOverrides] = defaultdict(SchemeOverrides)
    for row in rows.values_list(*keys, "kind", "is_extra_credit", "comment", *numbers):
        pk, series, person, team, member, kind, is_extra_credit, comment, value, most, manual = row
        maximum = None if most is None else from_hundredths(most)
        rule = Rule(kind, from_hundredths(value), maximum, is_extra_credit, comment, team)
        scheme = found[pk]
        scheme.is_manual, scheme.is_series = manual is not None, series is not None
        scheme.explains = explains
        if person:
            scheme.people[person] = rule
        elif team:
            scheme.teams[team] = rule
            if member:
                scheme.members[member] = team
    return found
