"""Adding a `Basis` to the released grades that software older than 0.18 stored without one.

No value or explanation changes. A basis is stored only if it gives exactly the released result.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from functools import cache

from django.db.models import Q

from .basis import Basis
from .calculation import runs_revealed_by, source_tournaments
from .comparison import stored_grades
from .comparison.steps import earlier_basis
from .explanations import Kind
from .models import Grade, Grading
from .rules import Mark

_HAS_RESULT = Q(base_reason=None) | Q(base_value__isnull=False)


def complete(grading: Grading, calculated: Iterable[Grade]) -> None:
    """Infer old grades' missing `Basis` from newly `calculated` grades. Lock the course first."""
    rows = [] if grading.is_manual else list(grading.grades.filter(_HAS_RESULT, basis=""))
    if not rows:
        return
    released = stored_grades.released([grading], explains=True)[grading.pk]
    current, load = {one.person_id: one.basis for one in calculated}, cache(Basis.loads)
    sources, completed = source_tournaments(grading), []
    for row in (one for one in rows if one.person_id in current):
        runs = runs_revealed_by(row, grading, sources)
        at = row.published_at or grading.published_at
        # A run that was being played at the release gave no marks.
        later = {one.pk for one in sources if at and one.finished_at and one.finished_at > at}
        old, now = released[row.person_id], load(current[row.person_id])
        choices = ([run for run in runs if run not in later], runs)
        if basis := next(filter(None, (_basis(old, now, one) for one in choices)), None):
            row.basis, row.runs = basis.dumps(), runs
            if grading.series_id and row.run_marks is None:
                row.run_marks = basis.run_marks(row.most)
            completed.append(row)
    Grade.objects.bulk_update(completed, ["basis", "runs", "run_marks"], batch_size=100)


def _basis(old: Mark, now: Basis, runs: Collection[int]) -> Basis | None:
    """Return a basis that gives exactly the released result, or None.

    If a run's marks have changed since the release, the marks recorded in `old` are used, if any.
    """
    facts = {run: one for run, one in now.runs.items() if run in runs}
    if old.run_marks is not None and (recorded := earlier_basis(old, now)):
        present, marks = now.played(old.most), recorded.played(old.most)
        if not marks.keys() <= set(runs):
            return None
        changed = (run for run in runs if run not in facts or present.get(run) != marks.get(run))
        facts |= {run: recorded.runs[run] for run in changed}
    basis = Basis(facts, _best(old, now, len(facts)))
    return basis if facts and basis.result(old.most) == old.result else None


def _best(old: Mark, now: Basis, runs: int) -> int:
    """Infer N for an old grade that averaged the best N runs, by counting the runs it lists."""
    lines = (old.result_explanation or old.explanation).lines
    counted = sum(line.kind is Kind.RUN for line in lines)
    return counted if 0 < counted < runs else max(counted, now.best)
