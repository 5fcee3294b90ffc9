"""The presets with which the form for a new tournament starts."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import time, timedelta
from itertools import count
from typing import Any

from django.utils import timezone

from tournament.classroom.grades.models import Grading
from tournament.classroom.marks.templates import POINTS_AND_RANK, proportional
from tournament.domain.accounts.names import same_name_key
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.seed_sources import default_source
from tournament.domain.tournaments.visibility_settings import default_results

WEEKS, THURSDAY = 12, 3
FINALISTS = 8
_BY_RESULTS = Grading.fields_for(POINTS_AND_RANK)
_BY_RANK = Grading.fields_for(proportional(rank=80, participation=20))


@dataclass(frozen=True)
class Preset:
    """Starting values for a new tournament. `marks` overrides fields of its default `Grading`.

    By default, a grading awards marks for beating baselines.
    """

    name: str
    repeats: bool = False
    is_graded: bool = False
    system: str = System.ROUND_ROBIN
    marks: Mapping[str, Any] = field(default_factory=dict)

    def initial(self, course: Course) -> dict[str, Any]:
        """Return the form's first values, which can be saved as they are."""
        values: dict[str, Any] = {
            "name": _unused_name(course, self.name),
            "system": self.system,
            "results": "hidden" if self.is_graded else default_results(self.system),
            "weekdays": [THURSDAY],
            "at": time(23, 59),
            "last_day": timezone.localdate() + timedelta(weeks=WEEKS),
        }
        if self.system == System.KNOCKOUT:
            values |= {
                "top": FINALISTS,
                "third_place": True,
                "seeded_from": default_source(course.pk),
            }
        return values

    def grading(self, course: Course) -> Grading:
        return Grading(course=course, is_shown_to_students=True, **self.marks)


_LEAGUE = Preset("Weekly league", repeats=True, marks=_BY_RESULTS | {"best_runs": 3})
PRESETS = {
    "practice": Preset("Tournament"),
    "league": _LEAGUE,
    "final": Preset("Final", system=System.KNOCKOUT, marks=_BY_RANK),
    # Only links lead to the following ones.
    "round-robin": Preset("Graded round robin", is_graded=True, marks=_BY_RESULTS),
    "graded-league": replace(_LEAGUE, name="Graded league", is_graded=True),
    "baselines": Preset("Graded against baselines", is_graded=True, system=System.BASELINES),
}
OFFERED = (
    ("practice", "Once", "One deadline"),
    ("league", "Weekly", "A league with a run each week"),
    ("final", "Final", "A knockout of the best teams"),
)
"""The key, label and description of each preset that has a button."""


def _unused_name(course: Course, name: str) -> str:
    taken = {*course.tournaments.values_list("name_key", flat=True)}
    taken.update(map(same_name_key, course.series.values_list("name", flat=True)))
    names = (f"{name} {number}" if number > 1 else name for number in count(1))
    return next(one for one in names if same_name_key(one) not in taken)
