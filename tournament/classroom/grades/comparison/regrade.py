"""The effect of applying a grading's new terms to its earlier runs, before anything is saved."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping
from copy import copy
from datetime import date
from decimal import Decimal
from typing import NamedTuple

from tournament.classroom.grades import grading_services
from tournament.classroom.grades.calculation import calculate_grades, source_tournaments
from tournament.classroom.grades.grading_texts import missing_baselines
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.rules import rescaled
from tournament.classroom.grades.terms import differs_in_maximum
from tournament.core.digests import repr_digest
from tournament.core.plurals import listed

from .steps import Step, steps_between
from .stored_grades import unsaved

FINAL_GRADES_KEPT = "Released final grades go down only if you tick them on Release."


class Row(NamedTuple):
    """The students of one team whose grades change in the same way.

    `gain` is the change after rescaling to the new maximum, so it is 0 for an equal percentage.
    """

    team: str
    students: list[str]
    before: Decimal
    after: Decimal
    steps: tuple[Step, ...]
    gain: Decimal


class Effect(NamedTuple):
    """A regrade's grade changes, largest drop first, with hidden runs but without overrides."""

    rows: list[Row]
    warnings: list[str]
    digest: str
    most_before: Decimal
    most_after: Decimal


def changes_maximum_of_runs(stored: Grading, fields: Mapping[str, object]) -> bool:
    """Return True if saving `fields` would also change the maximum of runs that have started."""
    new = grading_services.edited(stored, fields)
    return any(
        differs_in_maximum(stored.terms_of(run.pk).scheme, new.terms_of(run.pk).scheme)
        for run in source_tournaments(new)
        if run.started_at
    )


def effect_of(
    stored: Grading, fields: Mapping[str, object], regrade_from: date | None = date.min
) -> Effect:
    """Return how saving `fields` in the grading `stored` would change current students' grades.

    The runs on or after the day `regrade_from` are regraded, which by default means all runs.
    """
    old, new = copy(stored), grading_services.edited(stored, fields, regrade_from=regrade_from)
    runs = source_tournaments(new)
    old.released_runs = new.released_runs = frozenset(
        run.pk for run in (*runs, *source_tournaments(old))
    )
    grades = calculate_grades(new)
    before, after = unsaved(calculate_grades(old)), unsaved(grades)
    groups = defaultdict(list)
    for grade in (one for one in grades if not one.person.has_left):
        was, now = before.get(grade.person_id), after[grade.person_id]
        if was and (steps := tuple(steps_between(was, now))):
            team = grade.entry.team.name if grade.entry else ""
            groups[team, was.value, now.value, steps].append(str(grade.person))
    rows = [
        Row(team, names, first, second, steps, second - rescaled(first, old.most, new.most))
        for (team, first, second, steps), names in groups.items()
    ]
    rows.sort(key=lambda row: (row.gain, row.team))
    warnings = missing_baselines.warnings(new)
    if rows and rows[0].gain < 0 and stored.grades.filter(is_provisional=False).exists():
        warnings.append(FINAL_GRADES_KEPT)
    left = [one.person_id for one in grades if one.person.has_left and one.person_id in before]
    if any(before[person].value != after[person].value for person in left):
        warnings.append("Students who have left the course keep their released grades.")
    regraded = [run for run in runs if old.terms_of(run.pk) != new.terms_of(run.pk)]
    if live := [run.name for run in regraded if run.is_live and new.series_id]:
        warnings.append(f"Also regraded, but still being played: {listed(live)}.")
    digest = repr_digest((rows, [run.pk for run in runs], new.digest_values))
    return Effect(rows, warnings, digest, old.most, new.most)
