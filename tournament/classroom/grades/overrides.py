"""Loading of overrides, and their effect on calculated grades."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from typing import NamedTuple

from django.db.models import F, OuterRef, QuerySet, Subquery

from tournament.core.number_parsing import format_number
from tournament.domain.courses.models import CourseRole, Enrolment

from .models import Grading, Override
from .team_marks import format_score, rounded

ZERO = Decimal("0.00")
# A comment is shown in double quotation marks.
_NESTED_QUOTES = str.maketrans(
    "“”", "\N{LEFT SINGLE QUOTATION MARK}\N{RIGHT SINGLE QUOTATION MARK}"
)


class Mark(NamedTuple):
    """One student's grade, with the primary key of the team that the student is graded with."""

    value: Decimal
    team: int | None = None
    reason: str = ""
    is_overridden: bool = False


@dataclass
class SchemeOverrides:
    """The overrides of one grading scheme, by the primary key of the enrolment or team."""

    people: dict[int, Override] = field(default_factory=dict)
    teams: dict[int, Override] = field(default_factory=dict)
    members: dict[int, int] = field(default_factory=dict)  # enrolment → current team, if in `teams`


def of_course(course_id: int) -> defaultdict[int, SchemeOverrides]:
    """Return a course's overrides by the primary key of their grading scheme."""
    return _load(Override.objects.filter(grading__course=course_id))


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

    `calculated` must have all of the scheme's calculated grades. A team's override applies to the
    students who are graded with the team. If there are none, it applies to the team's current
    members, except those who are graded with another team.
    """
    graded = {mark.team for mark in calculated.values()}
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
    for override in (overrides.teams.get(team or 0), overrides.people.get(person)):
        if override:
            value, line = _apply_one(override, mark.value if mark else ZERO, maximum)
            mark = Mark(value, team, f"{mark.reason if mark else ''}\n{line}".lstrip(), True)
    return mark


def scaled_value(override: Override, maximum: Decimal) -> Decimal:
    """Return the override's value in proportion to the scheme's current maximum."""
    factor = maximum / override.maximum if override.maximum else 1
    return rounded(override.value * factor)


def describe(override: Override, maximum: Decimal) -> str:
    """Return a phrase such as "set to 80 of 100" or "5 marks added"."""
    value = scaled_value(override, maximum)
    if override.kind == Override.Kind.SET:
        return f"set to {format_score(value, maximum)}"
    marks = f"{format_number(abs(value))} mark{'' if abs(value) == 1 else 's'}"
    return f"{marks} {'deducted' if value < 0 else 'added'}"


def _apply_one(override: Override, before: Decimal, maximum: Decimal) -> tuple[Decimal, str]:
    value, text = scaled_value(override, maximum), describe(override, maximum)
    if override.kind == Override.Kind.ADJUST:
        exact = before + value
        value = max(exact if override.is_extra_credit else min(exact, max(before, maximum)), ZERO)
        text += f", {'giving' if value == exact else 'limited to'} {format_score(value, maximum)}"
    scope = "Team" if override.team_id else "Individual"
    comment = override.comment.translate(_NESTED_QUOTES)
    return rounded(value), f"{scope} override: {text}. Comment: “{comment}”"


def _load(overrides: QuerySet[Override]) -> defaultdict[int, SchemeOverrides]:
    student = Enrolment.objects.filter(
        course=OuterRef("grading__course"),
        user=OuterRef("member_user"),
        role=CourseRole.STUDENT,
        has_left=False,
    )
    # A team's override has one row for each member.
    rows = overrides.annotate(member_user=F("team__members")).annotate(
        member=Subquery(student.values("pk"))
    )
    found: defaultdict[int, SchemeOverrides] = defaultdict(SchemeOverrides)
    for one in rows.order_by("pk", "member"):
        scheme = found[one.grading_id]
        if one.person_id:
            scheme.people[one.person_id] = one
        elif one.team_id:
            scheme.teams[one.team_id] = one
            if one.member:
                scheme.members[one.member] = one.team_id
    return found
