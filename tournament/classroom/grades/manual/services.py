"""Creating and changing manual gradings, and importing their grades.

Every function raises Refusal if the course is archived.
"""

from __future__ import annotations

from collections.abc import Mapping
from decimal import Decimal

from django.db import transaction

from tournament.classroom.grades import calculated, override_services
from tournament.classroom.grades.comparison import unreleased
from tournament.classroom.grades.gradebook.cell_values import MAX_MARKS
from tournament.classroom.grades.gradebook.totals import percent_of
from tournament.classroom.grades.gradebook.weights import default_weight
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.services import lock_grading
from tournament.classroom.marks.text import rounded
from tournament.core.digests import repr_digest
from tournament.core.errors import EditConflict, Refusal
from tournament.core.number_parsing import format_number
from tournament.core.obstacles import Confirmed, Obstacle, require_confirmed
from tournament.core.plurals import counted, listed
from tournament.domain.accounts.models import User
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course

from .import_plan import Plan, plan_import
from .sheet import MarksFile

MAX_NAME = 60


class Unresolved(Refusal):
    """Raised when an import needs a correction, a choice or a confirmation. `plan` says which."""

    def __init__(self, plan: Plan) -> None:
        super().__init__(" ".join(plan.problems[:10]) or "The import has not been confirmed.")
        self.plan = plan


def version_of(grading: Grading) -> str:
    """Return a digest of the grading's name and maximum, by which forms detect edit conflicts."""
    return repr_digest((grading.name, format_number(grading.most)))


@transaction.atomic
def create(
    *, course: Course, name: str, maximum: Decimal, actor: User, weight: Decimal | None = None
) -> Grading:
    lock(course)
    _check(Grading(course=course), name, maximum)
    weight = default_weight(course) if weight is None else weight
    grading = course.gradings.create(name=name, manual_maximum=maximum, weight=weight)
    calculated.refresh(grading)  # otherwise it would wait for a calculation that it does not need
    sentence = f"Added the column “{grading}”, with a maximum of {format_number(maximum)}."
    course.events.create(actor=actor, sentence=sentence)
    return grading


@transaction.atomic
def update(
    *,
    grading: Grading,
    name: str,
    maximum: Decimal,
    actor: User,
    seen: str = "",
    confirmed: Confirmed = False,
) -> Grading:
    """Change a grading's name and maximum, and return it. The marks stay as they were entered.

    Raises EditConflict if `seen` is given and is not the `version_of` the stored grading, and
    Unconfirmed if a new maximum changes what the marks are worth.
    """
    grading = _lock(grading)
    old_name, old_maximum = grading.name, grading.most
    if seen and seen != version_of(grading):
        raise EditConflict(
            f"Someone else changed this column to “{grading}”, with a maximum of"
            f" {format_number(old_maximum)}. To replace their change, save again."
        )
    if (name, maximum) == (old_name, old_maximum):
        return grading
    _check(grading, name, maximum)
    if maximum != old_maximum:
        above = grading.overrides.filter(value__gt=maximum, is_extra_credit=False)
        if names := [str(one.person or one.team) for one in above.select_related("person__user")]:
            raise Refusal(
                f"The new maximum is below the marks of {listed(names, 5)}. Lower those first."
            )
        require_confirmed(revaluation(grading, maximum), confirmed)
        grading.overrides.update(maximum=maximum)
    grading.name, grading.manual_maximum = name, maximum
    grading.save(update_fields=["name", "manual_maximum"])
    unreleased.update_status(grading)
    sentence = (
        f"Changed the column “{old_name}” (maximum {format_number(old_maximum)}) to “{name}”"
        f" (maximum {format_number(maximum)})."
    )
    grading.course.events.create(actor=actor, sentence=sentence)
    return grading


@transaction.atomic
def import_grades(
    *,
    grading: Grading,
    sheet: MarksFile,
    actor: User,
    answers: Mapping[str, str] | None = None,
    confirmed: str = "",
    previews: bool = False,
) -> Plan:
    """Save all of a sheet's grades, or raise Unresolved and save none.

    `confirmed` is the `digest` of the plan that the instructor has seen. It is required if the plan
    needs review or `previews` is true.
    """
    grading = _lock(grading)
    plan = plan_import(grading, sheet, answers)
    is_exempt = not (previews or plan.needs_review(answers or {}))
    if not (plan.is_complete and (is_exempt or confirmed == plan.digest)):
        raise Unresolved(plan)
    entries = {person: (one.new, one.comment) for person, one in plan.changes.items()}
    override_services.replace_many(grading, entries, actor)
    if entries:
        sentence = f"Imported {counted(len(entries), 'grade')} into “{grading}”."
        grading.course.events.create(actor=actor, sentence=sentence)
    return plan


def revaluation(grading: Grading, maximum: Decimal) -> list[Obstacle]:
    """Return what a new maximum does to the marks that were entered, for staff to confirm."""
    values = sorted(grading.overrides.filter(value__gt=0).values_list("value", flat=True))
    if not values or maximum == grading.most:
        return []
    was, now = (format_number(percent_of(values[-1], one)) for one in (grading.most, maximum))
    cause = (
        f"Marks are not scaled, so this changes the percentage of {counted(len(values), 'grade')}."
        f" The highest, {format_number(values[-1])}, goes from {was}% to {now}%."
    )
    return [Obstacle(f"maximum-{repr_digest(cause)[:8]}", cause, "Check the maximum.")]


def _lock(grading: Grading) -> Grading:
    stored = lock_grading(grading)
    if not stored.is_manual:
        raise Refusal(f"The grades of “{stored}” are calculated from results.")
    return stored


def _check(grading: Grading, name: str, maximum: Decimal) -> None:
    if not name.strip() or len(name) > MAX_NAME:
        raise Refusal(f"Enter a name of at most {MAX_NAME} characters.")
    if not (0 < maximum <= MAX_MARKS and maximum == rounded(maximum)):
        raise Refusal(f"The maximum must be from 0.01 to {MAX_MARKS}, with at most two decimals.")
    others = Grading.objects.filter(course=grading.course_id).exclude(pk=grading.pk)
    taken = {one.casefold() for one in others.values_list("name", flat=True)}
    if name != grading.name and name.casefold() in taken:
        raise Refusal(
            f"The gradebook already has a column “{name}”. Choose another name, or open that column"
            " to import grades into it."
        )
