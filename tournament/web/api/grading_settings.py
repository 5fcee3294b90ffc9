"""The body of a request for a new grading scheme, and its conversion to the page's form."""

from __future__ import annotations

from typing import Any

from pydantic import Field

from tournament.classroom.grades.models import Grading
from tournament.web.grades.marks_form import FULL_MARKS
from tournament.web.grades.scheme_forms import GradingForm

from .error_handlers import cleaned_data, invalid
from .form_input import DayText, Slug, StrictBody, form_values, initial_values, team_keys

_NAMES = {
    "for_playing": "marks.participation",
    "for_place": "marks.rank",
    "for_points": "marks.points",
    "for_baselines": "marks.baselines_beaten",
    "source": "",
}
"""Maps the form's field names to the API's, where they differ."""


class GradingMarks(StrictBody):
    """The highest marks for each part of a grade, from 0 to 1000."""

    participation: float = Field(0, description="Full marks for every team that took part.")
    rank: float = Field(0, description="From full marks for first place to 0 for last place.")
    points: float = Field(0, description="In proportion to the team's tournament points.")
    baselines_beaten: float = Field(0, description="Shared equally among `baselines`.")
    thresholds: dict[Slug, float] = Field(
        {},
        description="Marks by a baseline's slug. A team gets the highest marks among the baselines"
        " that it beats.",
    )


class NewGrading(StrictBody):
    """The rules of a grading scheme. An omitted or null setting gets the default of the page."""

    model_config = {
        "json_schema_extra": {"examples": [{"marks": {"participation": 40, "rank": 60}}]}
    }

    name: str | None = Field(None, description="The default is the tournament's name.")
    marks: GradingMarks | None = Field(
        None,
        description="The default is 100 marks for baselines beaten, or for points if no"
        " baselines play.",
    )
    baselines: list[Slug] | None = Field(
        None, description="The slugs of the baselines to beat. The default is all that play."
    )
    confidence: int | None = Field(
        None,
        description="How certain it must be, in percent, that a team is stronger than a baseline."
        " By default, a team beats a baseline by winning more pairings against it than it loses.",
    )
    late_penalty: float | None = Field(
        None,
        description="The percentage of the maximum that each started day of lateness costs, for"
        " extensions with a late penalty. The default is 0.",
    )
    late_penalty_cap: float | None = Field(
        None, description="The highest late penalty, in percent. By default, there is no limit."
    )
    absent_get_zero: bool | None = Field(
        None, description="Give 0 to students who did not take part. By default, they get no grade."
    )
    is_shown_to_students: bool | None = Field(
        None, description="Show the rules to students before any grade is published."
    )


class NewSeriesGrading(NewGrading):
    """The rules by which each run is graded, and the runs that count."""

    best_runs: int | None = Field(
        None, description="The grade is the average of this many best runs. The default is 1."
    )
    first_day: DayText | None = Field(None, description="Earlier runs do not count.")
    last_day: DayText | None = Field(None, description="Later runs do not count.")


def validated_rules(body: NewGrading, grading: Grading) -> dict[str, Any]:
    """Return the keyword arguments for `schemes.save`, or raise a Problem."""
    blank, names = GradingForm(None, grading=grading), dict(_NAMES)
    given = body.model_dump(exclude_none=True, exclude={"marks"})
    if body.baselines is not None:
        given["baselines"] = team_keys(grading.course, "baselines", body.baselines)
    if marks := body.marks or _default_marks(blank):
        given |= {f"marks.{name}": value for name, value in marks if name != "thresholds"}
        keys = team_keys(grading.course, "marks.thresholds", marks.thresholds)
        for key, (slug, value) in zip(keys, marks.thresholds.items(), strict=True):
            names[f"threshold_{key}"] = f"marks.thresholds.{slug}"
            given[f"marks.thresholds.{slug}"] = value
    values = form_values(given, names)
    # The form has no fields for baselines that did not play, and would ignore such values.
    if missing := [name for name, value in values.items() if value and name not in blank.fields]:
        message = "This needs a baseline that takes part in the tournament."
        raise invalid(*((names.get(name, name), message) for name in missing))
    unchanged = initial_values(blank) | {field.name: "" for field in blank.thresholds()}
    form = GradingForm(unchanged | values, grading=grading)
    if field := form.fields.get("baselines"):
        field.error_messages["invalid_choice"] = "Each team must be a baseline in the tournament."
    cleaned_data(form, names)
    return form.settings


def _default_marks(form: GradingForm) -> GradingMarks:
    part = "baselines_beaten" if form.initial["baselines"] else "points"
    return GradingMarks.model_validate({part: FULL_MARKS})
