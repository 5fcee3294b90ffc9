"""The effect of grading a column's earlier runs by its new terms, before anything is saved."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping
from copy import copy
from datetime import date
from decimal import Decimal
from typing import NamedTuple

from tournament.classroom.grades import schemes
from tournament.classroom.grades.calculation import calculate_grades, source_tournaments
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.rules import ZERO
from tournament.classroom.grades.scheme_texts import missing_baselines
from tournament.core.digests import repr_digest
from tournament.core.plurals import listed

from .steps import Step, steps_between
from .stored_grades import unsaved


class Row(NamedTuple):
    """The students of one team whose grades change in the same way."""

    team: str
    students: list[str]
    before: Decimal
    after: Decimal
    steps: tuple[Step, ...]


class Effect(NamedTuple):
    """`rows` starts with the largest fall. The grades have no overrides, and count hidden runs."""

    rows: list[Row]
    warnings: list[str]
    digest: str


def effect_of(
    stored: Grading, fields: Mapping[str, object], regrade_from: date | None = date.min
) -> Effect:
    """Compare the present grades with those after `schemes.save`, by default for all runs."""
    old, new = copy(stored), schemes.edited(stored, fields, regrade_from=regrade_from)
    runs = source_tournaments(new)
    old.released_runs = new.released_runs = frozenset(
        run.pk for run in (*runs, *source_tournaments(old))
    )
    grades = calculate_grades(new)
    before, after = unsaved(calculate_grades(old)), unsaved(grades)
    groups = defaultdict(list)
    for grade in grades:
        was, now = before.get(grade.person_id), after[grade.person_id]
        if was and (steps := tuple(steps_between(was, now))):
            team = grade.entry.team.name if grade.entry else ""
            groups[team, was.value, now.value, steps].append(str(grade.person))
    rows = [Row(key[0], names, key[1], key[2], key[3]) for key, names in groups.items()]
    rows.sort(key=lambda row: (sum(step.effect or ZERO for step in row.steps), row.team))
    warnings = missing_baselines.warnings(new)
    regraded = [run for run in runs if old.terms_of(run.pk) != new.terms_of(run.pk)]
    if live := [run.name for run in regraded if run.is_live and new.series_id]:
        warnings.append(f"Also regraded, but still being played: {listed(live)}.")
    return Effect(rows, warnings, repr_digest((rows, [run.pk for run in runs], new.digest_values)))
