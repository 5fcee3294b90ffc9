"""The results and grades that are waiting for an instructor to release them."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cached_property
from typing import NamedTuple

from django.db.models import Exists, OuterRef, Q, QuerySet

from tournament.classroom.grades.models import Grading, Override
from tournament.classroom.grades.selectors import publication_blocker
from tournament.classroom.release import Offer
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.graded_runs import RunKey, grades
from tournament.domain.tournaments.late_code import LateCode, late_code_in, prechecked
from tournament.domain.tournaments.models import Participant, Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.domain.tournaments.visibility import withholding


class Due(NamedTuple):
    """Something for staff to release: the hidden results of `runs`, or a `grading`'s grades.

    `can_wait` is True while the results can still change.
    """

    runs: list[Tournament]
    grading: Grading | None = None
    can_wait: bool = False

    def obstacle(self) -> str:
        """Return the reason why the grading cannot be released, or "". Queries the database."""
        return publication_blocker(self.grading) if self.grading and not self.can_wait else ""


def unsettled(course: Course) -> dict[Tournament, LateCode]:
    """Return the tournaments that are unfinished, hide results or still accept late code."""
    found = prechecked(course.tournaments.exclude(state=TournamentState.CANCELLED))
    found = found.filter(
        ~Q(state=TournamentState.FINISHED) | withholding() | Q(may_get_late_code=True)
    )
    return {
        run: late
        for run, late in late_code_in(found.select_related("series").order_by("pk")).items()
        if run.state != TournamentState.FINISHED or run.withholds or late.can_enter
    }


class GradingStates:
    """Reports which of a course's gradings have grades. Loads tournaments only on demand."""

    def __init__(self, gradings: QuerySet[Grading]) -> None:
        has_entries = Exists(Override.objects.filter(grading=OuterRef("pk")))
        self.gradings: list[Grading] = list(gradings.annotate(has_entries=has_entries))

    def has_grades(self, grading: Grading) -> bool:
        """Return True if the grading has been released, or has any grades to release."""
        has_entries: bool = vars(grading)["has_entries"]
        if grading.is_manual:
            return has_entries
        needs_no_students = not grading.series_id or grading.absent_get_zero or has_entries
        return bool(grading.published_at) or any(
            (has_students or needs_no_students) and grades(grading.scope, run)
            for run, has_students in self._finished.items()
        )

    @cached_property
    def _finished(self) -> dict[RunKey, bool]:
        """Map each finished tournament to whether any student took part in it."""
        runs = Tournament.objects.filter(
            course=self.gradings[0].course_id, state=TournamentState.FINISHED
        )
        has_students = Exists(Participant.objects.filter(entry__tournament=OuterRef("pk")))
        rows = runs.order_by().values_list("pk", "series", "night", has_students)
        return {RunKey(pk, series, day): found for pk, series, day, found in rows}


def due(tournaments: Mapping[Tournament, LateCode], states: GradingStates) -> list[Due]:
    """Return everything that awaits release. `tournaments` is the result of `unsettled`."""
    hidden: dict[object, dict[Tournament, LateCode]] = {}
    for run in filter(_awaits_release, tournaments):
        hidden.setdefault(run.series or run, {})[run] = tournaments[run]
    found = [Due(one.runs, can_wait=one.is_early) for one in map(Offer.of, hidden.values())]
    for grading in states.gradings:
        runs = [one for one in tournaments if one.started_at and grading.is_for(one)]
        is_new = not (grading.published_at or runs) and states.has_grades(grading)
        if is_new or (grading.has_unpublished_changes and not any(map(_awaits_release, runs))):
            found.append(Due([], grading, can_wait=bool(runs)))
    return found


def _awaits_release(run: Tournament) -> bool:
    is_timed = run.public_at or (run.series and run.series.publish_weekday is not None)
    return run.state == TournamentState.FINISHED and run.withholds and not is_timed
