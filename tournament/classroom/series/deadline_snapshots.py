"""Snapshots of all upcoming deadlines in a course, to find those that a change has moved."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping
from datetime import date

from tournament.domain.courses.models import Course
from tournament.domain.tournaments.extra_time import accommodations_by_team
from tournament.domain.tournaments.models import HIDDEN, PlannedExtension
from tournament.domain.tournaments.states import TournamentState
from tournament.results.notices.moved_deadlines import Deadlines, Move, OwnDeadline, deadlines_of

from .planned_deadlines import FutureRun, PlannedDeadline, future_runs

Key = FutureRun | int
"""A run of a series, with or without a draft, or else the primary key of a draft."""


def snapshot(course: Course) -> dict[Key, Deadlines]:
    found: dict[Key, Deadlines] = dict(_planned(course))
    for draft in course.tournaments.filter(state=TournamentState.DRAFT).select_related("series"):
        key = FutureRun(draft.series, draft.night) if draft.series and draft.night else draft.pk
        found[key] = deadlines_of(draft)
    return found


def moves_since(
    before: Mapping[Key, Deadlines], course: Course, moved: Mapping[Key, Key] | None = None
) -> list[Move]:
    """Pair each deadline in the snapshot `before` with its current value, earliest first.

    `moved` maps the old keys of rescheduled runs to their new keys.
    """
    after = snapshot(course)
    pairs = ((old, after.get((moved or {}).get(key, key))) for key, old in before.items())
    moves = [Move(old, new) for old, new in pairs if new]
    return sorted(moves, key=lambda move: move.before.common or HIDDEN)


def _planned(course: Course) -> Iterator[tuple[FutureRun, Deadlines]]:
    accommodations, runs = accommodations_by_team(course.pk), future_runs(course)
    teams = {
        series: set(series.candidates().values_list("pk", flat=True))
        for series in {run.series for run in runs}
    }
    granted: dict[tuple[int, date], dict[int, PlannedExtension]] = defaultdict(dict)
    for one in PlannedExtension.objects.filter(series__course=course).select_related("team"):
        granted[one.series_id, one.day][one.team_id] = one
    for run in runs:
        given, extended = granted[run.series.pk, run.day], {}
        for team in {*given, *accommodations} & teams[run.series]:
            own = PlannedDeadline.of(run, given.get(team), accommodations.get(team, [])).own
            if own.closes > run.deadline:
                extended[team] = OwnDeadline(own.closes, own.free_until)
        fixed = {one.team: one.until for one in given.values() if not one.hours}
        yield (
            run,
            Deadlines(str(run), run.deadline, teams[run.series], extended, fixed, run.unsaved),
        )
