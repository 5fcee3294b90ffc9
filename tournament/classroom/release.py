"""Releasing a tournament's hidden results and its grades in one step."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from copy import copy
from typing import NamedTuple

from django.db import transaction
from django.db.models import QuerySet

from tournament.classroom.grades import services
from tournament.classroom.grades.calculation import source_tournaments
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.core.database.locks import lock_rows
from tournament.core.obstacles import Confirmed, require_confirmed
from tournament.domain.accounts.models import User
from tournament.domain.courses.enrolment import lock
from tournament.domain.tournaments.late_code import LateCode, late_code_in, prechecked
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.domain.tournaments.visibility import withholding
from tournament.pipeline import controls
from tournament.pipeline.release_guard import release_obstacles

Source = Tournament | Series


def gradings_of(source: Source, gradings: Iterable[Grading]) -> list[Grading]:
    """Return those `gradings` that belong to `source`, even if they cover only some of its runs."""
    field = "series_id" if isinstance(source, Series) else "tournament_id"
    return [one for one in gradings if getattr(one, field) == source.pk]


def hidden_runs(source: Source) -> QuerySet[Tournament]:
    """Return the tournaments whose results a release makes public, oldest first.

    A run that is still being played is released only from its own page.
    """
    if isinstance(source, Series):
        runs = source.nights.filter(state=TournamentState.FINISHED)
    else:
        runs = Tournament.objects.filter(pk=source.pk).exclude(started_at=None)
    return runs.filter(withholding()).select_related("course").order_by("pk")


class Offer(NamedTuple):
    """The hidden `runs` offered for release, and the `later` ones that stay hidden.

    A run is in `later` while late submissions can enter it, as late teams could study its matches
    and change its results. If that applies to all runs, they are offered anyway with `is_early`.
    """

    runs: list[Tournament]
    later: list[Tournament]
    is_early: bool

    @classmethod
    def of(cls, hidden: Mapping[Tournament, LateCode]) -> Offer:
        later = [run for run, late in hidden.items() if late.can_enter]
        ready = [run for run, late in hidden.items() if not late.can_enter]
        return cls(ready, later, False) if ready else cls(later, [], bool(later))


def offer_for(source: Source | None) -> Offer:
    return Offer.of(late_code_in(prechecked(hidden_runs(source))) if source else {})


def after_release(grading: Grading, runs: Iterable[Tournament]) -> Grading:
    """Return a copy of the grading that is treated as if `runs` were already public."""
    later = copy(grading)
    later.released_runs = frozenset(run.pk for run in runs)
    later.loaded_sources = source_tournaments(grading)
    return later


@transaction.atomic
def release(
    *,
    runs: Sequence[Tournament],
    actor: User,
    grading: Grading | None = None,
    seen: str = "",
    only: Collection[str] | None = None,
    lower: Collection[str] = (),
    confirmed: Confirmed = False,
) -> services.Publication | None:
    """Make the results of `runs` public, and then release the grades of `grading`, if given.

    If the grades are refused, the results stay hidden. A grading without grades is skipped. `seen`
    is the digest of the `after_release` preview. See `services.publish` for the rest.
    """
    require_confirmed(release_obstacles(runs), confirmed)  # to name them all at once
    if runs:
        lock(runs[0].course_id)
        graded = source_tournaments(grading) if grading else []
        # No tournament may be locked after the stored totals, which the first run updates.
        lock_rows(Tournament.objects.filter(pk__in=[run.pk for run in (*runs, *graded)]))
    for run in runs:
        controls.set_visibility(tournament=run, actor=actor, confirmed=confirmed)
    if grading is None:
        return None
    try:
        return services.publish(
            grading=grading, seen=seen, actor=actor, only=only, lower=lower, confirmed=confirmed
        )
    except services.NoGrades:
        if runs:
            return None
        raise
