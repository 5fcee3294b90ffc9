"""Saving and removing overrides. An override reaches students when their grades are released.

`save` and `remove` raise Refusal if the course is archived.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from datetime import datetime
from decimal import Decimal

from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils import timezone

from tournament.core.errors import EditConflict, Refusal
from tournament.core.number_parsing import format_number
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import CourseEvent, Team
from tournament.domain.courses.models import CourseRole, Enrolment

from . import team_members
from .comparison import unreleased
from .comparison.decision_text import describe
from .gradebook.cell_values import CellValue, parse_cell
from .models import Grading, Override, OverrideEvent, OverrideMember
from .overrides import EXCUSED
from .rules import ZERO, scaled_value
from .services import lock_grading

Target = Enrolment | Team
_MAX_NAME_LENGTH = 60  # leaves space for a comment of full length in the activity log
_MAX_LOG_LENGTH = 500


def override_of(grading: Grading, target: Target) -> Override | None:
    return grading.overrides.filter(**_lookup(target)).select_related("actor").first()


def version_of(override: Override | None) -> str:
    """Return a value that a form sends back to show which override its user saw."""
    return _version(override.pk, override.changed_at) if override else ""


def versions_of(gradings: Iterable[Grading], people: Iterable[int]) -> dict[tuple[int, int], str]:
    """Return each individual override's version, keyed by (grading ID, enrolment ID).

    A form sends the version back, so that a concurrent edit is detected.
    """
    rows = Override.objects.filter(grading__in=gradings, person__in=people)
    fields = rows.values_list("grading", "person", "pk", "changed_at")
    return {(grading, person): _version(pk, at) for grading, person, pk, at in fields}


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
    needs_comment: bool = True,
) -> None:
    """Create or replace the override of a student or team.

    Excusing a student ignores `value` and needs no comment. Nor does a grade in a manual grading
    need one. A team's override applies to the members for whom it was first saved.

    Raises EditConflict unless `seen` equals `version_of(stored_override)`.
    """
    grading = lock_grading(grading)
    override = _check_unchanged(grading, target, seen) or Override(
        grading=grading, **_lookup(target)
    )
    comment = comment.strip()
    if isinstance(target, Enrolment) and target.role != CourseRole.STUDENT:
        raise Refusal("Only students can be given a grade.")
    if kind == Override.Kind.EXCUSE:
        if isinstance(target, Team):
            raise Refusal("A team cannot be excused. Excuse each of its students.")
        value, is_extra_credit = ZERO, False
    if needs_comment and is_comment_required(grading, kind) and not comment:
        raise Refusal("Enter a comment.")
    if problem := value_problem(kind, value, grading.most, is_extra_credit=is_extra_credit):
        raise Refusal(problem)
    note = _comment_note(override.comment, comment)
    override.kind, override.value, override.maximum = kind, value, grading.most
    override.comment, override.is_extra_credit = comment, is_extra_credit
    override.actor, override.changed_at = actor, timezone.now()
    is_new = override.pk is None
    override.save()
    if is_new and isinstance(target, Team):
        _record_members(grading, target, override)
    _record(grading, target, actor, f"{describe(override, grading.most)}.{note}")
    unreleased.update_status(grading)


def _comment_note(old: str, new: str) -> str:
    """Return the log's note on a comment. It quotes a removed one, so staff can restore it."""
    return f" Comment: “{new}”" if new else f" Removed: “{old}”" if old else ""


def _record_members(grading: Grading, team: Team, override: Override) -> None:
    people = team_members.recipients(grading, team, None)
    # In a tournament, the team can still get participants, or be exported without any.
    if not (people or grading.tournament_id):
        raise Refusal(
            f"Nobody would get this grade. {team} has no students, or they already have another"
            " team's grade in this column."
        )
    OverrideMember.objects.bulk_create(
        OverrideMember(grading=grading, override=override, person=one) for one in people
    )


@transaction.atomic
def enter(*, grading: Grading, person: Enrolment, text: str, seen: str, actor: User) -> None:
    """Save what was typed into a cell: marks, `EX` for an excuse, or nothing to remove either.

    A cell does not show its comment, so a new value removes it. Raises EditConflict like `save`.
    """
    grading = lock_grading(grading)
    old = _check_unchanged(grading, person, seen)
    cell = parse_cell(text, grading.most, is_extra_credit=bool(old and old.is_extra_credit))
    if cell is None:
        if old is None:
            origin = "the team's grade" if grading.is_manual else "the results"
            raise Refusal(
                f"There is nothing to remove, because this cell follows {origin}. Type the marks,"
                f" or {EXCUSED} to excuse the student."
            )
        remove(grading=grading, target=person, seen=seen, actor=actor)
        return
    save(
        grading=grading,
        target=person,
        kind=cell.kind,
        value=cell.value,
        comment=old.comment if old and (old.kind, scaled_value(old, grading.most)) == cell else "",
        actor=actor,
        seen=seen,
        is_extra_credit=cell.value > grading.most,
        needs_comment=False,
    )


def replace_many(
    grading: Grading, cells: Mapping[Enrolment, tuple[CellValue, str]], actor: User
) -> None:
    """Save each student's validated (value, comment) pair in `cells` as their own override.

    The caller must have called `lock_grading`. Replaced overrides are logged, but new ones are not.
    """
    existing, new = {one.person_id: one for one in grading.overrides.exclude(person=None)}, []
    for person, (cell, comment) in cells.items():
        fields = {"maximum": grading.most, "actor": actor, "comment": comment, **cell._asdict()}
        if old := existing.get(person.pk):
            override = Override(pk=old.pk, grading=grading, person=person, **fields)
            override.save()
            now, before = (describe(one, grading.most) for one in (override, old))
            note = _comment_note(old.comment, comment) if comment != old.comment else ""
            _record(grading, person, actor, f"{now} by an import (was: {before}).{note}")
        else:
            new.append(Override(grading=grading, person=person, **fields))
    Override.objects.bulk_create(new, batch_size=200)
    if cells:
        unreleased.update_status(grading)


def is_comment_required(grading: Grading, kind: str) -> bool:
    return not grading.is_manual and kind != Override.Kind.EXCUSE


@transaction.atomic
def remove(*, grading: Grading, target: Target, seen: str, actor: User) -> None:
    """Remove the override of a student or team. Raises EditConflict like `save`."""
    grading = lock_grading(grading)
    if not (override := _check_unchanged(grading, target, seen)):
        raise Refusal("This grade has no override.")
    change = "removed" if grading.is_manual else "override removed"
    _record(grading, target, actor, f"{change} (was: {describe(override, grading.most)}).")
    override.delete()
    unreleased.update_status(grading)


def erase_overrides(user: User, own_teams: list[Team], replacement: str) -> None:
    """Delete a user's overrides, and erase the user's name and the comments from the activity log.

    `own_teams` are the teams with no other member. Their overrides are deleted too, unless they
    also apply to a former member. The caller must hold the course locks.
    """
    shared = OverrideMember.objects.exclude(person__user=user).values("override__team")
    unshared = list(
        Team.objects.filter(pk__in=[one.pk for one in own_teams]).exclude(pk__in=shared)
    )
    theirs = Q(person__user=user) | Q(team__in=own_teams)
    events = list(OverrideEvent.objects.filter(theirs).values_list("event", flat=True))
    CourseEvent.objects.filter(pk__in=events).update(
        sentence=f"Changed the override of a grade of {replacement}."
    )
    Override.objects.filter(Q(person__user=user) | Q(team__in=unshared)).delete()


def value_problem(kind: str, value: Decimal, maximum: Decimal, *, is_extra_credit: bool) -> str:
    """Return the reason why an override cannot have this value, or "" if it can."""
    if kind == Override.Kind.EXCUSE:
        return ""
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
    if not type(target).objects.filter(pk=target.pk, course=grading.course_id).exists():
        raise Refusal("This student or team is no longer in the course.")
    override = override_of(grading, target)
    if version_of(override) == seen:
        return override
    if override is None:
        removed = "grade" if grading.is_manual else "override"
        raise EditConflict(f"Someone removed this {removed} after you opened the page.")
    comment = f" (“{override.comment}”)" if override.comment else ""
    raise EditConflict(
        f"{override.actor or 'Someone'} changed this grade after you opened the page:"
        f" {describe(override, grading.most)}{comment}."
    )


def _record(grading: Grading, target: Target, actor: User, change: str) -> None:
    name = f"team {target}" if isinstance(target, Team) else str(target)
    event = CourseEvent.objects.create(
        course_id=grading.course_id,
        actor=actor,
        sentence=f"“{grading}” grade of {name[:_MAX_NAME_LENGTH]}: {change}"[:_MAX_LOG_LENGTH],
    )
    OverrideEvent.objects.create(event=event, grading=grading, **_lookup(target))


def _version(pk: int, changed_at: datetime) -> str:
    return f"{pk}-{changed_at.timestamp()}"


def _lookup(target: Target) -> dict[str, Target]:
    return {"team" if isinstance(target, Team) else "person": target}
