"""The results and grades that are waiting for an instructor to release them."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from django.db.models import Exists, OuterRef, Q, QuerySet

from tournament.classroom.grades.models import Grading, Override
from tournament.classroom.grades.selectors import publication_blocker
from tournament.classroom.release import Offer, with_late_code
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.graded_runs import graded_by_outer_column
from tournament.domain.tournaments.models import Participant, Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.domain.tournaments.visibility import withholding


class Due(NamedTuple):
    """The hidden `runs` of one tournament or series, or else a `column` with unreleased grades.

    Either `can_wait` while its results can still change.
    """

    runs: list[Tournament]
    column: Grading | None = None
    can_wait: bool = False

    def obstacle(self) -> str:
        """Return the reason why *Release* would refuse the column. This needs queries."""
        return publication_blocker(self.column) if self.column and not self.can_wait else ""


def unsettled(course: Course) -> list[Tournament]:
    """Return the tournaments that are still to be played, are hidden, or can get late code."""
    found = with_late_code(course.tournaments.exclude(state=TournamentState.CANCELLED))
    is_unsettled = ~Q(state=TournamentState.FINISHED) | withholding() | Q(gets_late_code=True)
    return list(found.filter(is_unsettled).select_related("series").order_by("pk"))


def columns_of(course: Course) -> list[Grading]:
    """Return the course's columns, as `due` needs them."""
    return list(with_grades(course.gradings.all()))


def with_grades(columns: QuerySet[Grading]) -> QuerySet[Grading]:
    """Add `has_grades`, which is false while a first release would have nothing to store."""
    played = Tournament.objects.filter(graded_by_outer_column(), state=TournamentState.FINISHED)
    has_students = Exists(Participant.objects.filter(entry__tournament=OuterRef("pk")))
    has_entries = Exists(Override.objects.filter(grading=OuterRef("pk")))
    needs_no_students = Q(series=None) | Q(absent_get_zero=True) | has_entries
    has_results = Exists(played.filter(has_students)) | (needs_no_students & Exists(played))
    is_manual = Q(manual_maximum__isnull=False)
    is_released = Q(published_at__isnull=False, manual_maximum=None)  # saves reading the runs
    return columns.annotate(has_grades=Q(is_released | has_results | (is_manual & has_entries)))


def due(tournaments: Sequence[Tournament], columns: Sequence[Grading]) -> list[Due]:
    """`tournaments` are the `unsettled` ones."""
    hidden: dict[object, list[Tournament]] = {}
    for run in filter(_awaits_release, tournaments):
        hidden.setdefault(run.series or run, []).append(run)
    found = []
    for runs in hidden.values():
        offer = Offer.of(runs)
        found.append(Due(offer.runs, can_wait=offer.is_early))
    for column in columns:
        runs = [one for one in tournaments if one.started_at and column.is_for(one)]
        is_new = not (column.published_at or runs) and vars(column)["has_grades"]
        if is_new or (column.has_unpublished_changes and not any(map(_awaits_release, runs))):
            found.append(Due([], column, can_wait=bool(runs)))
    return found


def _awaits_release(run: Tournament) -> bool:
    is_timed = run.public_at or (run.series and run.series.publish_weekday is not None)
    return run.state == TournamentState.FINISHED and run.withholds and not is_timed
