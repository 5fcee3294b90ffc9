"""A grade as a plain object, for comparisons of whole columns.

Creating a model for each of a large course's grades would take most of a page's time.
"""

from __future__ import annotations

from dataclasses import dataclass, fields
from datetime import datetime
from decimal import Decimal

from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Enrolment
from tournament.domain.tournaments.models import Entry

from .explanations import Explanation
from .models import Grade, Grading, grade_text
from .team_marks import Sanctions


@dataclass(slots=True)
class GradeRecord:
    """The fields of a `Grade`, which may be released or only previewed."""

    grading: Grading
    person: Enrolment
    entry: Entry | None
    team: Team | None
    value: Decimal
    most: Decimal
    reason: str
    outline: str
    is_excused: bool
    is_provisional: bool
    sanctions: Sanctions | None
    base_value: Decimal | None = None
    base_reason: str | None = None
    base_outline: str = ""
    runs: list[int] | None = None

    def __str__(self) -> str:
        return grade_text(self.value, self.most, is_excused=self.is_excused)

    @property
    def person_id(self) -> int:
        return self.person.pk

    @property
    def team_id(self) -> int | None:
        return self.team.pk if self.team else None

    @property
    def explanation(self) -> Explanation:
        return Explanation(self.reason, self.outline)

    def to_model(
        self, published_at: datetime | None = None, runs: list[int] | None = None
    ) -> Grade:
        values = {field.name: getattr(self, field.name) for field in fields(self)}
        return Grade(**values | {"published_at": published_at, "runs": runs})


AnyGrade = Grade | GradeRecord
