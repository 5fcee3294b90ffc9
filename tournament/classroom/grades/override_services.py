"""Saving and removing overrides. An override reaches students when their grades are published.

`save` and `remove` raise Refusal if the course is archived.
"""

from __future__ import annotations

from decimal import Decimal

from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils import timezone

from tournament.core.errors import EditConflict, Refusal
from tournament.core.number_parsing import format_number
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import CourseEvent, Team
from tournament.domain.courses.models import Enrolment

from .models import Grading, Override, OverrideEvent
from .overrides import describe
from .services import lock_scheme

Target = Enrolment | Team
_MAX_NAME_LENGTH = 60  # leaves space for a comment of full length in the activity log


def override_of(grading: Grading, target: Target) -> Override | None:
    return grading.overrides.filter(**_lookup(target)).select_related("actor").first()


def version_of(override: Override | None) -> str:
    """Return a value that a form sends back to show which override its user saw."""
    return f"{override.pk}-{override.changed_at.timestamp()}" if override else ""


def history(grading: Grading, target: Target, team: Team | None) -> QuerySet[CourseEvent]:
    """Return the log entries about the overrides of `target` and `team`, newest first."""
    about = Q(**_lookup(target)) | (Q(team=team) if team else Q())
    links = OverrideEvent.objects.filter(about, grading=grading)
    return CourseEvent.objects.filter(override__in=links).select_related("actor")


@transaction.atomic
def save(
    *,
    grading: Grading,
    target: Target,
    kind: str,
    value: Decimal,
    comment: str,
    actor: User,
    seen: str = "",
    is_extra_credit: bool = False,
) -> None:
    """Create or replace the override of a student or team.

    Raises EditConflict unless `seen` is the `version_of` the stored override.
    """
    grading = lock_scheme(grading)
    override = _check_unchanged(grading, target, seen) or Override(
        grading=grading, **_lookup(target)
    )
    if not comment.strip():
        raise Refusal("Enter a comment.")
    if problem := value_problem(kind, value, grading.most, is_extra_credit=is_extra_credit):
        raise Refusal(problem)
    override.kind, override.value, override.maximum = kind, value, grading.most
    override.comment, override.is_extra_credit = comment, is_extra_credit
    override.actor, override.changed_at = actor, timezone.now()
    override.save()
    _record(grading, target, actor, f"{describe(override, grading.most)}. Comment: “{comment}”")


@transaction.atomic
def remove(*, grading: Grading, target: Target, seen: str, actor: User) -> None:
    """Remove the override of a student or team. Raises EditConflict like `save`."""
    grading = lock_scheme(grading)
    if not (override := _check_unchanged(grading, target, seen)):
        raise Refusal("This grade has no override.")
    _record(grading, target, actor, f"override removed (was: {describe(override, grading.most)}).")
    override.delete()


def erase_overrides(user: User, own_teams: list[Team], replacement: str) -> None:
    """Delete a user's overrides, and erase the name and the comments from the activity log.

    `own_teams` are the teams that had no other member. The caller must hold the course locks.
    """
    theirs = Q(person__user=user) | Q(team__in=own_teams)
    events = list(OverrideEvent.objects.filter(theirs).values_list("event", flat=True))
    CourseEvent.objects.filter(pk__in=events).update(
        sentence=f"Changed the override of a grade of {replacement}."
    )
    Override.objects.filter(theirs).delete()


def value_problem(kind: str, value: Decimal, maximum: Decimal, *, is_extra_credit: bool) -> str:
    """Return the reason why an override cannot have this value, or "" if it can."""
    if kind == Override.Kind.ADJUST:
        return "" if value else "Enter the marks to add or deduct, such as 5 or -5."
    if value < 0:
        return (
            f"A grade cannot be negative. To deduct marks, choose “{Override.Kind.ADJUST.label}”."
        )
    if value > maximum and not is_extra_credit:
        return (
            f"The maximum is {format_number(maximum)}. Enter a lower grade, or allow extra credit."
        )
    return ""


def _check_unchanged(grading: Grading, target: Target, seen: str) -> Override | None:
    """Return the stored override, or raise EditConflict if it is not the one that the user saw."""
    if not type(target).objects.filter(pk=target.pk, course=grading.course_id).exists():
        raise Refusal("This student or team is no longer in the course.")
    override = override_of(grading, target)
    if version_of(override) == seen:
        return override
    if override is None:
        raise EditConflict("The override was removed after you opened this page.")
    raise EditConflict(
        f"{override.actor or 'Someone'} changed this grade after you opened the page:"
        f" {describe(override, grading.most)} (“{override.comment}”)."
    )


def _record(grading: Grading, target: Target, actor: User, change: str) -> None:
    name = f"team {target}" if isinstance(target, Team) else str(target)
    event = CourseEvent.objects.create(
        course_id=grading.course_id,
        actor=actor,
        sentence=f"“{grading}” grade of {name[:_MAX_NAME_LENGTH]}: {change}",
    )
    OverrideEvent.objects.create(event=event, grading=grading, **_lookup(target))
    if grading.published_at:
        grading.has_unpublished_changes = True
        grading.save(update_fields=["has_unpublished_changes"])


def _lookup(target: Target) -> dict[str, Target]:
    return {"team" if isinstance(target, Team) else "person": target}
