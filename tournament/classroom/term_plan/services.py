"""Creating a course with a plan that has been previewed."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django.db import transaction

from tournament.classroom.courses.lifecycle import create_course
from tournament.classroom.grades import calculated
from tournament.classroom.release import Source
from tournament.classroom.series.models import Series
from tournament.classroom.series.services import create_series
from tournament.core.errors import EditConflict, Refusal
from tournament.domain.accounts.models import User
from tournament.domain.courses.models import Course
from tournament.pipeline.planning.drafts import create_tournament

from .preview import TermPlan
from .tournaments import TournamentCopy, seed_key


@transaction.atomic
def create_course_with_plan(*, plan: TermPlan, owner: User, **fields: Any) -> Course:
    """Create the successor of course `plan.former`, with all the planned copies. Raises Refusal.

    `fields` are arguments of `create_course`. The former course's tournaments and gradings are not
    read again, so a concurrent edit cannot add anything that nobody has previewed.
    """
    if plan.problems:
        raise Refusal(plan.problems[0])
    fields["follows"] = plan.former
    course = create_course(owner=owner, **fields)
    copies = dict(course.teams.values_list("name", "pk"))
    if not copies.keys() >= set(plan.baselines.values()):
        raise EditConflict(
            f"The baselines of {plan.former} have just changed. Check the plan again."
        )
    _copy_plan(plan, course, {key: copies[name] for key, name in plan.baselines.items()}, owner)
    return course


def _copy_plan(plan: TermPlan, course: Course, baselines: Mapping[int, int], actor: User) -> None:
    created = _create_tournaments(plan, course, baselines, actor)
    sources = {
        column.original.pk: created[copy.source]
        for copy in plan.tournaments
        for column in copy.columns
        if column.is_attached
    }
    for copy in sorted(plan.copied_columns, key=lambda one: one.original.pk):
        column = copy.unsaved(course, baselines)
        source = sources.get(copy.original.pk)
        if isinstance(source, Series):
            column.series = source
        else:
            column.tournament = source
        column.save()
        calculated.refresh(column)
    course.events.create(actor=actor, sentence=f"Copied the plan of {plan.former}.")


def _create_tournaments(
    plan: TermPlan, course: Course, baselines: Mapping[int, int], actor: User
) -> dict[Source, Source]:
    """Create the copies, then set `seeded_from`, which may refer to any other copy."""
    created: dict[Source, Source] = {}
    for copy in sorted(plan.tournaments, key=lambda one: isinstance(one.source, Series)):
        settings = _settings(copy, baselines)
        if isinstance(copy.source, Series):
            created[copy.source] = create_series(course=course, pattern=settings, **copy.own)
        else:
            created[copy.source] = create_tournament(
                course=course, actor=actor, **copy.own, **settings
            )
    for old, new in created.items():
        course.tournaments.filter(seeded_from=seed_key(old)).update(seeded_from=seed_key(new))
    keys = {seed_key(old): seed_key(new) for old, new in created.items()}
    for one in created.values():
        if isinstance(one, Series) and (key := one.pattern.get("seeded_from")):
            one.pattern["seeded_from"] = keys[key]
            one.save(update_fields=["pattern"])
    return created


def _settings(copy: TournamentCopy, baselines: Mapping[int, int]) -> dict[str, Any]:
    settings = dict(copy.settings)
    if chosen := settings.get("baselines"):
        settings["baselines"] = [baselines[key] for key in chosen]
    return settings
