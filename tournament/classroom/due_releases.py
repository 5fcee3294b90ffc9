"""The results and grades that are waiting for an instructor to release them."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from django.db.models import Exists, OuterRef, Q

from tournament.classroom.grades.models import Grading, Override
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.deadlines import is_open
from tournament.domain.tournaments.late_window import open_filter
from tournament.domain.tournaments.models import Extension, Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.domain.tournaments.visibility import withholding


class Due(NamedTuple):
    """The hidden `runs` of one tournament or series, or else a `column` with unreleased grades.

    A column `can_wait` while its results can still change.
    """

    runs: list[Tournament]
    column: Grading | None = None
    can_wait: bool = False


def unsettled(course: Course) -> list[Tournament]:
    """Return the tournaments that are still to be played, are hidden, or can get late code."""
    is_extended = Exists(Extension.objects.filter(tournament=OuterRef("pk"), outcome=""))
    is_unsettled = ~Q(state=TournamentState.FINISHED) | withholding() | open_filter() | is_extended
    found = course.tournaments.filter(is_unsettled).exclude(state=TournamentState.CANCELLED)
    return list(found.select_related("series").order_by("pk"))


def columns_of(course: Course) -> list[Grading]:
    """Return the course's columns, as `due` needs them."""
    graded = Q(pk=OuterRef("tournament")) | Q(series=OuterRef("series"))
    has_results = Exists(Tournament.objects.filter(graded, state=TournamentState.FINISHED))
    has_entries = Exists(Override.objects.filter(grading=OuterRef("pk")))
    is_manual = Q(manual_maximum__isnull=False)
    return list(course.gradings.annotate(has_grades=has_results | (is_manual & has_entries)))


def due(tournaments: Sequence[Tournament], columns: Sequence[Grading]) -> list[Due]:
    """`tournaments` are the `unsettled` ones."""
    hidden: dict[object, list[Tournament]] = {}
    for run in filter(_awaits_release, tournaments):
        hidden.setdefault(run.series or run, []).append(run)
    found = [Due(runs) for runs in hidden.values()]
    for column in columns:
        runs = [one for one in tournaments if one.started_at and grades(column, one)]
        is_new = not (column.published_at or runs) and vars(column)["has_grades"]
        if is_new or (column.has_unpublished_changes and not any(map(_awaits_release, runs))):
            found.append(Due([], column, can_wait=bool(runs)))
    return found


def grades(column: Grading, run: Tournament) -> bool:
    return column.tournament_id == run.pk or (column.series_id or 0) == run.series_id


def _awaits_release(run: Tournament) -> bool:
    """A release during the late window would let late teams study the matches."""
    is_timed = run.public_at or (run.series and run.series.publish_weekday is not None)
    is_late = run.late_until and is_open(run.late_until)
    return run.state == TournamentState.FINISHED and run.withholds and not (is_timed or is_late)
