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
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline.planning.drafts import create_tournament

from .preview import TermPlan
from .tournaments import TournamentCopy


@transaction.atomic
def create_course_with_plan(*, plan: TermPlan, owner: User, **fields: Any) -> Course:
    """Create the course that follows `plan.former` and its plan, or nothing. Raises Refusal.

    `fields` are arguments of `create_course`. The former course's tournaments and columns are not
    read again, so a concurrent edit cannot add anything that nobody has previewed.
    """
    if plan.problems:
        raise Refusal(plan.problems[0])
    course = create_course(owner=owner, **fields | {"follows": plan.former})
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
    """Single tournaments come first, because any tournament may take its seeds from one."""
    drafts = {
        copy.source: create_tournament(
            course=course, actor=actor, **copy.own, **_settings(copy, baselines)
        )
        for copy in plan.tournaments
        if isinstance(copy.source, Tournament)
    }
    slugs = {old.slug: new.slug for old, new in drafts.items()}
    for draft in drafts.values():
        if draft.seeded_from:
            draft.seeded_from = slugs[draft.seeded_from]
            draft.save(update_fields=["seeded_from"])
    created: dict[Source, Source] = dict(drafts.items())
    for copy in plan.tournaments:
        if isinstance(copy.source, Series):
            pattern = _settings(copy, baselines)
            if slug := pattern.get("seeded_from"):
                pattern["seeded_from"] = slugs[slug]
            created[copy.source] = create_series(course=course, pattern=pattern, **copy.own)
    return created


def _settings(copy: TournamentCopy, baselines: Mapping[int, int]) -> dict[str, Any]:
    settings = dict(copy.settings)
    if chosen := settings.get("baselines"):
        settings["baselines"] = [baselines[key] for key in chosen]
    return settings
