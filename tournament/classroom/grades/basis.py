"""The per-run numbers behind a student's grade, stored so that a change can be explained."""

from __future__ import annotations

import json
from collections.abc import Mapping
from decimal import Decimal
from typing import NamedTuple

from tournament.classroom.marks.text import plain

from .rules import ZERO, best_runs, rescaled


class RunFacts(NamedTuple):
    """One student's result in one run. `earned` and `penalty` are out of the run's `most`.

    - `entry` is None if the student missed the run, and `day` is "" outside a series.
    - `results` and `marks` are digests of the team's tally and of the run's scheme.
    - `replaced` is the submission version that late code replaced, or 0.
    - `removed` has the states of the run's removed entries, separated by spaces.
    - `pairings` is the number of pairings that count for the team.

    Grades stored by older software lack the digests, `removed` and `pairings`.
    """

    earned: Decimal = ZERO
    penalty: Decimal = ZERO
    most: Decimal = ZERO
    day: str = ""
    entry: int | None = None
    state: str = ""
    version: int = 0
    rank: int = 0
    results: str = ""
    marks: str = ""
    replaced: int = 0
    removed: str | None = None
    pairings: int | None = None

    def value(self, most: Decimal) -> Decimal:
        """Return the run's marks after the late penalty, rescaled to the maximum `most`."""
        return rescaled(self.earned - self.penalty, self.most, most)


MISSED = RunFacts()


class Basis(NamedTuple):
    """The inputs of a student's grade: their `runs` by tournament ID, oldest first.

    `best` is the number of best runs that the grade averages.
    """

    runs: dict[int, RunFacts]
    best: int

    def result(self, most: Decimal) -> Decimal:
        values = {run: facts.value(most) for run, facts in self.runs.items()}
        return best_runs(values, values, self.best)[0] if values else ZERO

    def played(self, most: Decimal) -> dict[int, Decimal]:
        return {run: one.value(most) for run, one in self.runs.items() if one.entry}

    def counted(self, played: Mapping[int, Decimal]) -> set[int]:
        """Return the IDs of the best runs, which the grade averages. Later runs win a tie."""
        return best_runs(reversed(self.runs), played, self.best)[1] if self.runs else set()

    def run_marks(self, most: Decimal) -> dict[str, str]:
        """Return each played run's marks out of `most` as text, for `Grade.run_marks`."""
        return {str(run): plain(value) for run, value in self.played(most).items()}

    def dumps(self) -> str:
        rows = [(run, *facts) for run, facts in self.runs.items()]
        return json.dumps([self.best, rows], default=str, separators=(",", ":"))

    @classmethod
    def loads(cls, text: str) -> Basis:
        best, rows = json.loads(text)
        runs = {
            run: RunFacts(Decimal(earned), Decimal(penalty), Decimal(most), *others)
            for run, earned, penalty, most, *others in rows
        }
        return cls(runs, best)
