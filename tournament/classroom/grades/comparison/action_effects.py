"""The effect on teams' marks of an action that changes results, such as a disqualification.

The effect is found by making the change and rolling it back, so it equals what then happens.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection
from datetime import date
from decimal import Decimal
from typing import NamedTuple

from django.db import transaction
from django.db.models import Q

from tournament.classroom.grades.calculation import calculate_grades, source_tournaments
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.results.team_marks import team_marks
from tournament.classroom.grades.rules import ZERO
from tournament.core import cache
from tournament.core.database.locks import lock_rows
from tournament.core.digests import repr_digest
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.lateness import days_late
from tournament.domain.tournaments.models import Participant, Tournament
from tournament.domain.tournaments.states import TournamentState

from . import unreleased

_Marks = dict[tuple[Team, date | None], Decimal]


class RunChange(NamedTuple):
    """A team's marks in one run, before and after an action. `day` is None outside a series."""

    day: date | None
    before: Decimal
    after: Decimal


class ColumnEffect(NamedTuple):
    """An action's effect on one grading. `teams` has (name, changes) pairs, largest drop first.

    `kept` names the teams whose marks drop but whose released final grade would stay.
    """

    name: str
    most: Decimal
    teams: list[tuple[str, list[RunChange]]]
    kept: list[str]


class Effect(NamedTuple):
    """An action's effect on all gradings. `reopened` names tournaments that will resume play."""

    columns: list[ColumnEffect]
    reopened: list[str]

    @property
    def digest(self) -> str:
        return repr_digest(self)


def effect_on_marks(
    run: Tournament, act: Callable[[], object], *, own: Team | None = None, all_runs: bool = False
) -> Effect | None:
    """Call `act`, roll it back, and return how it changed teams' marks, or None if it did not.

    The team `own` is left out. Only finished tournaments are compared, because the others give no
    settled marks yet. Hidden results count. An exception from `act` propagates.
    """
    touched = Tournament.objects.filter(Q(series=run.series_id) if all_runs else Q(pk=run.pk))
    finished = set(touched.filter(state=TournamentState.FINISHED).values_list("pk", flat=True))
    gradings = Grading.objects.filter(course=run.course_id, manual_maximum=None)
    graded = {one: _graded_runs(one, finished) for one in gradings.select_related("tournament")}
    before = {one: _marks(one, runs) for one, runs in graded.items() if runs}
    if not before:
        return None
    with transaction.atomic(), cache.bypassed():
        if all_runs:  # A single run is left to `act`, which may lock the course first.
            lock_rows(touched)
        act()
        fresh = gradings.filter(pk__in=[one.pk for one in before]).select_related("tournament")
        found = [_compare(one, graded[one], before[one], own) for one in fresh]
        live = touched.filter(pk__in=set().union(*graded.values()))
        reopened = [one.name for one in live.order_by("night") if one.is_live]
        transaction.set_rollback(True)
    changed = [one for one in found if one.teams]
    return Effect(changed, reopened) if changed or reopened else None


def effect_on_students(run: Tournament, act: Callable[[], object]) -> Effect | None:
    """Like `effect_on_marks`, for an action that changes with which team students took part."""
    touched = Tournament.objects.filter(Q(series=run.series_id) if run.series_id else Q(pk=run.pk))
    finished = touched.filter(state=TournamentState.FINISHED)
    rows = Participant.objects.filter(entry__tournament__in=finished)
    fields = ("entry__tournament", "entry__tournament__night", "user", "entry__team")
    with transaction.atomic():
        before = {row[:3]: row[3] for row in rows.values_list(*fields)}
        act()
        after = {row[:3]: row[3] for row in rows.values_list(*fields)}
        transaction.set_rollback(True)
    moved = sorted(key for key in {*before, *after} if before.get(key) != after.get(key))
    people = run.course.enrolments.filter(user__in={user for *_, user in moved})
    names, columns = {one.user_id: str(one) for one in people}, []
    for grading in run.course.gradings.filter(manual_maximum=None):
        runs = _graded_runs(grading, {pk for pk, *_ in moved})
        marks = {(team.pk, day): one for (team, day), one in _marks(grading, runs).items()}
        changes = defaultdict(list)
        for key in (one for one in moved if one[0] in runs):
            day = key[1] if grading.series_id else None
            was, now = (marks.get((teams.get(key, 0), day), ZERO) for teams in (before, after))
            if was != now:
                changes[names[key[2]]].append(RunChange(day, was, now))
        if changes:
            columns.append(ColumnEffect(grading.name, grading.most, list(changes.items()), []))
    return Effect(columns, []) if columns else None


def _graded_runs(grading: Grading, changed: set[int]) -> set[int]:
    """Return the IDs of the finished tournaments whose marks depend on the `changed` ones."""
    sources = source_tournaments(grading)
    used = changed.intersection(run.pk for run in sources)
    if grading.tournament and used:
        return {grading.tournament.pk} if sources[0].state == TournamentState.FINISHED else set()
    return used


def _marks(grading: Grading, runs: Collection[int]) -> _Marks:
    sources = source_tournaments(grading)
    late = days_late(sources) if grading.has_late_penalty else {}
    groups = [[run] for run in reversed(sources)] if grading.series_id else [sources]
    return {
        (one.entry.team, group[0].night if grading.series_id else None): one.value
        for group in groups
        if group[0].pk in runs
        for one in team_marks(grading, group, late)
        if not one.entry.team.is_baseline
    }


def _compare(
    grading: Grading, runs: Collection[int], before: _Marks, own: Team | None
) -> ColumnEffect:
    changes = defaultdict(list)
    for (team, day), after in _marks(grading, runs).items():
        if team != own and (was := before.get((team, day), after)) != after:
            changes[team].append(RunChange(day, was, after))
    teams = [(team.name, found) for team, found in changes.items()]
    teams.sort(key=lambda row: (sum(one.after - one.before for one in row[1]), row[0]))
    kept = _kept(grading, {own, *changes}) if changes else []
    return ColumnEffect(grading.name, grading.most, teams, kept)


def _kept(grading: Grading, teams: set[Team | None]) -> list[str]:
    if not grading.grades.filter(is_provisional=False).exists():
        return []
    rows = unreleased.rows(grading, calculate_grades(grading))
    return sorted({str(row.team) for row in rows if row.is_kept and row.team and row.team in teams})
