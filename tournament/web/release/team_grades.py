"""Separation of a team's grade from the grades of the students who differ from their team."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping
from typing import NamedTuple

from django.db.models import Count

from tournament.classroom.grades.calculation import graded_tournaments
from tournament.classroom.grades.comparison.preview import Change
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.rules import Mark
from tournament.classroom.grades.selectors import Group
from tournament.domain.tournaments.models import Participant

_LEFT = "Left the course"
_Runs = Mapping[tuple[int, int], int]
"""The number of graded runs, by the primary keys of a team and of a user who played for it."""


class TeamGrades(NamedTuple):
    """A team's students, split into those who have the team's grade (`shared`) and `others`.

    `shared` is empty if no grade stands out as the team's. Each of the `others` comes with a label
    that says why the grade differs, or "" if no reason is known.
    """

    group: Group
    shared: list[Change]
    others: list[tuple[Change, str]]


def team_grades(grading: Grading, groups: list[Group]) -> list[TeamGrades]:
    split = [(group, _equal_grades(group)) for group in groups]
    mixed = [group.team.pk for group, parts in split if group.team and len(parts) > 1]
    runs = _runs_played(grading, mixed) if grading.series_id else {}
    return [_separate(grading, group, parts, runs) for group, parts in split]


def _equal_grades(group: Group) -> list[list[Change]]:
    if len(group.rows) == 1:
        return [group.rows]
    parts = defaultdict(list)
    for row in group.rows:
        values = map(_value, (row.old, row.new, row.recalculated))
        comments = frozenset(row.comments[0]).symmetric_difference(row.comments[1])
        parts[(*values, comments, row.person.has_left)].append(row)
    return list(parts.values())


def _value(grade: Mark | None) -> tuple[object, ...]:
    return (grade.value, grade.most, grade.is_excused) if grade else ()


def _runs_played(grading: Grading, teams: list[int]) -> _Runs:
    played = Participant.objects.filter(
        entry__team__in=teams, entry__tournament__in=graded_tournaments(grading)
    )
    counts = played.order_by().values_list("entry__team", "user").annotate(Count("pk"))
    return {(team, user): count for team, user, count in counts}


def _separate(grading: Grading, group: Group, parts: list[list[Change]], runs: _Runs) -> TeamGrades:
    """Decide which of `parts`, a team's students grouped by grade, has the team's grade.

    Prefer a group in which someone has no special case such as an override, and then the largest.
    """
    if not (team := group.team):
        return TeamGrades(group, [], [(row, "") for row in group.rows])
    if all(row.person.has_left for row in group.rows):
        return TeamGrades(group, [], [(row, _LEFT) for row in group.rows])
    if len(parts) == 1:
        return TeamGrades(group, group.rows, [])
    played = {row.key: runs.get((team.pk, row.person.user_id), 0) for row in group.rows}
    most = max(played.values())
    labels = {row.key: _label(grading, row, played[row.key] < most) for row in group.rows}

    def claim(part: list[Change]) -> tuple[bool, bool, int]:
        return not part[0].person.has_left, any(not labels[row.key] for row in part), len(part)

    first, second, *_ = sorted(parts, key=claim, reverse=True)
    shared = first if claim(first) > claim(second) else []
    others = [row for part in parts if part is not shared for row in part]
    if grading.is_manual:  # A student's own mark is no exception there, so it needs no label.
        labels = {key: label if label == _LEFT else "" for key, label in labels.items()}
    return TeamGrades(group, shared, [(row, labels[row.key]) for row in others])


def _label(grading: Grading, row: Change, missed_runs: bool) -> str:
    if row.person.has_left:
        return _LEFT
    if row.has_own_override:
        return "override"
    if row.has_moved:
        return "changed team"
    if not (grading.is_manual or (row.recalculated and row.recalculated.entry)):
        return "did not take part"
    return "not in the team in every run" if missed_runs else ""
