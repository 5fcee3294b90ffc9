"""The effect that an edit of a grading has on its grades, before anything is saved."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping
from copy import copy
from datetime import date
from decimal import Decimal
from typing import NamedTuple

from tournament.classroom.grades import calculated, grading_services, shown_prices
from tournament.classroom.grades.calculation import source_tournaments
from tournament.classroom.grades.grading_texts import missing_baselines
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.rules import ZERO, rescaled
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
    before: Decimal | None  # None means no grade
    after: Decimal | None
    steps: tuple[Step, ...]
    gain: Decimal


class Effect(NamedTuple):
    """A regrade's grade changes, largest drop first, with hidden runs but without overrides.

    `prices` names the runs whose late code keeps a lower penalty, unless staff reprice them.
    """

    rows: list[Row]
    warnings: list[str]
    digest: str
    most_before: Decimal
    most_after: Decimal
    prices: str

    def changes(self, row: Row) -> bool:
        """Return True unless the row keeps its percentage, apart from rounding to a new maximum."""
        rounding = ZERO if self.most_before == self.most_after else Decimal("0.01")
        return None in (row.before, row.after) or abs(row.gain) > rounding


def effect_to_confirm(
    stored: Grading, fields: Mapping[str, object], regrade_from: date | None, *, reprices: bool
) -> Effect | None:
    """Return the `effect_of` an edit, or None if it regrades no run and changes no grade or price.

    A new grading has no grades to change, but may cover late code.
    """
    new = grading_services.edited(stored, fields, regrade_from=regrade_from, reprices=reprices)
    if stored.pk and (regrade_from or _inputs(stored) != _inputs(new)):
        effect = effect_of(stored, fields, regrade_from, reprices=reprices)
        is_felt = any(effect.changes(row) for row in effect.rows)
        return effect if regrade_from or is_felt or effect.prices else None
    is_new_rate = not stored.pk or stored.terms.late != new.terms.late
    prices = _prices(stored, fields, None) if is_new_rate else ""
    return Effect([], [], repr_digest(prices), new.most, new.most, prices) if prices else None


def _inputs(grading: Grading) -> list[object]:
    """Return the settings on which today's grades depend."""
    runs = [(run.pk, grading.terms_of(run.pk)) for run in source_tournaments(grading)]
    return [runs, grading.scope, grading.most, grading.best_runs, grading.absent_get_zero]


def _prices(stored: Grading, fields: Mapping[str, object], regrade_from: date | None) -> str:
    charged = grading_services.edited(stored, fields, regrade_from=regrade_from, reprices=True)
    return shown_prices.describe(shown_prices.raised_prices(stored, charged))


def effect_of(
    stored: Grading,
    fields: Mapping[str, object],
    regrade_from: date | None = date.min,
    *,
    reprices: bool = False,
) -> Effect:
    """Return how saving `fields` in the grading `stored` would change current students' grades.

    The runs on or after the day `regrade_from` are regraded, which by default means all runs.
    """
    old = copy(stored)
    new = grading_services.edited(stored, fields, regrade_from=regrade_from, reprices=reprices)
    runs = source_tournaments(new)
    old.released_runs = new.released_runs = frozenset(
        run.pk for run in (*runs, *source_tournaments(old))
    )
    # These are cached, because the confirmation needs them again.
    earlier, grades = calculated.for_release(old), calculated.for_release(new)
    before, after = unsaved(earlier), unsaved(grades)
    people = {one.person_id: one for one in (*earlier, *grades)}
    groups = defaultdict(list)
    for grade in (one for one in people.values() if not one.person.has_left):
        was, now = before.get(grade.person_id), after.get(grade.person_id)
        steps = tuple(steps_between(was, now)) if was and now else ()
        if steps or not (was and now):
            team = grade.entry.team.name if grade.entry else ""
            key = team, was.value if was else None, now.value if now else None, steps
            groups[key].append(str(grade.person))
    rows = [
        Row(
            team,
            names,
            first,
            second,
            steps,
            (second or ZERO) - rescaled(first or ZERO, old.most, new.most),
        )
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
    return Effect(rows, warnings, digest, old.most, new.most, _prices(stored, fields, regrade_from))
