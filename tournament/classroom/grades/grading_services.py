"""Saving, copying and deleting gradings.

Every function that writes raises Refusal if the course is archived.
"""

from __future__ import annotations

from collections.abc import Mapping
from copy import copy
from datetime import date

from django.db import transaction
from django.db.models import QuerySet

from tournament.classroom.marks.document import write_parts
from tournament.classroom.series.models import Series
from tournament.core.digests import repr_digest
from tournament.core.errors import EditConflict, Refusal
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import CourseEvent, Team
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import TEACHING, Course, Enrolment
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import STARTED_STATES, TournamentState
from tournament.pipeline.planning.start_guard import MISSING_BASELINES

from . import calculated
from .gradebook import weights
from .graded_defaults import follow_default_seeds, hide_results_by_default, lock_affected
from .grading_texts.announcements import announce_change
from .models import RULES, Grading
from .shown_prices import raised_prices
from .terms import document_of, with_rate, with_runs_kept


def version_of(grading: Grading) -> str:
    """Return a digest of the settings that the grading's form can change."""
    return repr_digest([grading.name, grading.is_shown_to_students, *grading.digest_values])


@transaction.atomic
def save(
    *,
    grading: Grading,
    seen: str = "",
    regrade_from: date | None = None,
    reprices: bool = False,
    **fields: object,
) -> list[Tournament]:
    """Create or update a grading, and notify teams of a change. Released grades do not change.

    Started runs of a series keep their old terms, unless they are on or after `regrade_from`.
    A new maximum also applies to the runs whose marking scheme has the same parts. Only `reprices`
    raises the price of late code.

    `seen` is the grading's `version_of` when its form was opened. Raises EditConflict if it is
    given and the grading has changed since. Returns the started tournaments that it has hidden.
    """
    lock(grading.course_id)
    stored = _unchanged(grading, seen, fields) if grading.pk else None
    after = edited(stored or grading, fields, regrade_from=regrade_from, reprices=reprices)
    fields["earlier_terms"] = after.earlier_terms
    if not stored and grading.weight is None:
        grading.weight = weights.default_weight(grading.course_id)
    for name, value in fields.items():
        setattr(grading, name, value)
    affected = lock_affected(grading, is_new=not stored or _has_moved(stored, grading))
    if grading.tournament_id:
        attached = Tournament.objects.select_for_update().filter(pk=grading.tournament_id)
        if not attached.first():
            raise Refusal("The tournament has been deleted. Choose another one.")
    grading.save(update_fields=fields if grading.pk else None)
    hidden = hide_results_by_default(grading, affected)
    follow_default_seeds(affected)
    if grading.series_id:
        announce_change(stored, after)
        calculated.enqueue_grading(grading.pk)
    else:  # One tournament is quick to grade, so the preview need not wait for a worker.
        calculated.refresh(grading)
        announce_change(stored, after)
    return [one for one in hidden if one.started_at]


def edited(
    stored: Grading,
    fields: Mapping[str, object],
    *,
    regrade: bool = False,
    regrade_from: date | None = None,
    reprices: bool = False,
) -> Grading:
    """Return a copy of the grading `stored` with `fields` applied, as `save` would store it.

    A tournament that runs once has no next run, so new terms apply to it at once. `stored` is
    unsaved if the grading is being created.
    """
    new = copy(stored)
    for name, value in fields.items():
        setattr(new, name, value)
    before, after = document_of(vars(stored)), document_of(vars(new))
    if _has_moved(stored, new) or not stored.pk or (regrade and not regrade_from):
        new.earlier_terms = None
    elif new.series_id:
        earlier = started_runs(new).filter(night__lt=regrade_from or date.max)
        kept = earlier.values_list("pk", flat=True)
        new.earlier_terms = with_runs_kept(stored.earlier_terms, before, after, kept)
    elif regrade_from or reprices or before != after:
        new.earlier_terms = None
    for run, rate in () if reprices else raised_prices(stored, new).items():
        new.earlier_terms = with_rate(new.earlier_terms, after, run.pk, rate)
    return new


def _has_moved(old: Grading, new: Grading) -> bool:
    return (new.series_id, new.tournament_id) != (old.series_id, old.tournament_id)


def started_runs(grading: Grading) -> QuerySet[Tournament]:
    """Return the series' runs whose terms are fixed, oldest first.

    That begins with the request to start, unless the run waits for a baseline that its marks need.
    """
    states = (TournamentState.STARTING, *STARTED_STATES)
    runs = Tournament.objects.filter(series=grading.series_id or 0, state__in=states)
    waiting = runs.filter(waits_for__icontains=f'"{MISSING_BASELINES}')
    return runs.exclude(pk__in=waiting).order_by("night")


@transaction.atomic
def remove(*, grading: Grading, actor: User) -> None:
    """Delete a grading and its released grades."""
    course = lock(grading.course_id)
    message = f"Deleted the column “{grading}” and its grades."
    if grading.tournament:
        record(tournament=grading.tournament, actor=actor, action=Action.GRADES, sentence=message)
    else:
        CourseEvent.objects.create(course=course, actor=actor, sentence=message)
    grading.delete()


def unsaved_for(source: Tournament | Series) -> Grading:
    """Return an unsaved grading for `source`, named after it and with no marking scheme yet."""
    field = "series" if isinstance(source, Series) else "tournament"
    return Grading(course=source.course, name=source.name[:60], **{field: source})


def unsaved_after(source: Tournament | Series) -> Grading:
    """Return an unsaved grading for `source`, copied from its latest grading if it has one.

    Copying keeps the late penalty, which would otherwise be dropped unnoticed.
    """
    blank, existing = unsaved_for(source), list(source.gradings.all())
    if not existing:
        return blank
    new, _ = copy_of(latest := existing[-1], source.course)
    new.name = f"{source.name[:56]} {len(existing) + 1}"
    new.tournament, new.series = blank.tournament, blank.series
    new.first_day = latest.scope.day_after
    return new


def copyable(user: User) -> QuerySet[Grading]:
    """Return the gradings of all courses that `user` teaches, including archived courses."""
    taught = Enrolment.objects.filter(user=user, role__in=TEACHING, has_left=False)
    gradings = Grading.objects.filter(course__in=taught.values("course"), manual_maximum=None)
    return gradings.select_related("course").order_by("-course_id", "pk")


def copy_of(
    original: Grading, course: Course, keys: Mapping[int, int] | None = None
) -> tuple[Grading, list[str]]:
    """Return an unsaved copy of `original` for `course`, and the names of missing baselines.

    The copy has no tournament, and no parts that need a missing baseline. `keys` maps baseline IDs
    to those of `course`. By default, baselines are matched by name.
    """
    new = Grading(course=course, **{name: getattr(original, name) for name in (*RULES, "maximum")})
    new.name = f"Copy of {original}"[:60] if original.course_id == course.pk else original.name
    used = Team.objects.filter(pk__in=original.scheme.named_baselines)
    if keys is None:
        own = dict(course.teams.filter(is_baseline=True).values_list("name_key", "pk"))
        keys = {team.pk: own[team.name_key] for team in used if team.name_key in own}
    parts = filter(None, (part.with_baselines(keys) for part in original.scheme.parts))
    new.parts = write_parts(parts, int)
    return new, [team.name for team in used if team.pk not in keys]


def _unchanged(grading: Grading, seen: str, fields: dict[str, object]) -> Grading:
    stored = Grading.objects.filter(pk=grading.pk).first()
    if stored is None:
        raise Refusal("Someone else has deleted this column.")
    if seen and seen != version_of(stored):
        raise EditConflict(
            "Someone else changed these marks while you were editing them, so nothing was"
            " saved. Compare their version with yours. Saving again replaces their changes."
        )
    source = {"tournament": stored.tournament, "series": stored.series}
    if stored.published_at and any(fields.get(name, old) != old for name, old in source.items()):
        raise Refusal(
            "These grades have been released, so the column cannot move to another tournament."
            " Copy it instead."
        )
    return stored
