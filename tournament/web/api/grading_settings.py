"""The API request body for a new grading, validated with the website's grading form."""

from __future__ import annotations

from decimal import Decimal
from typing import Annotated, Any, Literal

from pydantic import Field

from tournament.classroom.grades.grading_services import unsaved_after
from tournament.classroom.grades.grading_texts import plans
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.results.team_marks import baseline_names
from tournament.classroom.marks.document import DocumentError, read_parts, write_parts
from tournament.classroom.marks.problems import plan_problems, scheme_problems
from tournament.classroom.marks.scheme import MAX_MAXIMUM, MAX_PARTS, Measure, Part, Scheme
from tournament.web.grades.grading_forms import GradingForm
from tournament.web.grades.part_text import PartText, input_values

from .error_handlers import cleaned_data, invalid
from .form_input import DayText, Slug, StrictBody, team_keys

_NAMES = {"parts": "marks.parts", "maximum": "marks.maximum", "source": ""}
"""Maps the form's field names to the API's, where they differ."""
_SHORT_KEYS = {
    "participation": Measure.PARTICIPATION,
    "baselines_beaten": Measure.BASELINES_BEATEN,
    "thresholds": Measure.BASELINES,
    "rank": Measure.RANK,
    "points": Measure.POINTS,
}
"""The measure of each short key in `GradingMarks`, in the order of the parts that they build."""

WEIGHT = (
    "The relative weight in the total, or 0 for none. The default is 1 while all columns have 1."
    " Otherwise there is no default, and no total once the column has grades."
)
_NOT_A_BASELINE = "Each team must be a baseline in the tournament."
_Table = Annotated[
    list[Annotated[list[float | Slug], Field(min_length=2, max_length=2)]], Field(max_length=100)
]


class GradingCondition(StrictBody):
    baseline: Slug
    win_rate: float = Field(description="The percentage of its matches that a team must win.")


class GradingPart(StrictBody):
    """A part of a grade, with the keys of a course file. Baselines are given by their slugs."""

    measure: Literal[
        "best-baseline",
        "matches",
        "opponents",
        "tournament-points",
        "rank",
        "participation",
        "baselines-beaten",
    ]
    steps: _Table | None = Field(None, description="Pairs of a threshold and its marks.")
    lines: _Table | None = Field(None, description="Like `steps`, joined by straight lines.")
    marks: float | None = Field(None, description="For a measure without a table.")
    against: Literal["baselines", "teams", "all"] | None = None
    baseline: Slug | None = Field(None, description="The only opponent, in place of `against`.")
    baselines: list[Slug] | None = Field(None, description="Only for `baselines-beaten`.")
    win: float | None = Field(None, description="The points for a win. The default is 3.")
    draw: float | None = Field(None, description="The points for a draw. The default is 1.")
    win_rate: float | None = Field(None, description="The percentage that beats an opponent.")
    condition: GradingCondition | None = None
    extra_credit: bool | None = None


class GradingMarks(StrictBody):
    """A grade's `parts`. Each key with a default of 0 is a short form of one part."""

    parts: list[GradingPart] | None = Field(None, max_length=MAX_PARTS)
    maximum: float | None = Field(
        None, description="The default is the sum of the parts that are not extra credit."
    )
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
    """The rules of a grading. An omitted or null setting gets the default of the page.

    If the tournament already has a grading, the latest one gives the defaults for the late penalty,
    absent students and the runs that count. `first_day` then defaults to the day after its last.
    """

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
    weight: float | None = Field(None, description=WEIGHT)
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
        None,
        description="Show the rules to students before any grade is published. The default"
        " is false. The late penalty is always shown.",
    )
    reprices: bool = Field(
        False, description="Charge `late_penalty` for late code that was already submitted."
    )
    confirm: bool = Field(
        False,
        description="Add the grading even if a percentage looks like a fraction, or late code"
        " keeps a lower penalty.",
    )


class NewSeriesGrading(NewGrading):
    """The rules by which each run is graded, and the runs that count."""

    best_runs: int | None = Field(
        None, description="The grade is the average of this many best runs. The default is 1."
    )
    first_day: DayText | None = Field(None, description="Earlier runs do not count.")
    last_day: DayText | None = Field(None, description="Later runs do not count.")


def validated_rules(body: NewGrading, grading: Grading) -> tuple[dict[str, Any], list[str]]:
    """Return the arguments for `grading_services.save`, and the page's doubts about them."""
    if body.marks and body.marks.parts is not None:
        grading.parts = write_parts(_read_parts(body.marks.parts, grading), int)
        _reject_repeated_measures(body.marks, grading)
    blank = GradingForm(None, grading=grading, needs_weight=False)
    marks = body.marks or _default_marks(blank)
    values, names = _editor_values(marks, grading)
    values |= {"baselines": blank.initial["baselines"] or blank.playing, **_inherited(grading)}
    values |= body.model_dump(exclude_none=True, exclude={"marks", "reprices", "confirm"})
    if body.baselines is not None:
        values["baselines"] = team_keys(grading.course, "baselines", body.baselines)
    # The form has no fields for baselines that did not play, and would ignore such values.
    absent = [name for name in names if name.startswith("threshold_") and name not in blank.fields]
    absent += [] if blank.baseline_names else ["baselines", "confidence"]
    missing = [names.get(name, name) for name in absent if values.get(name)]
    if marks.baselines_beaten and not blank.baseline_names:
        missing.insert(0, "marks.baselines_beaten")
    if missing:
        message = "This needs a baseline that takes part in the tournament."
        raise invalid(*((name, message) for name in missing))
    unchanged = {name: blank.initial[name] for name in ("name", "source")}
    form = GradingForm(unchanged | values, grading=grading, needs_weight=False)
    form.asks_about_doubts = False  # A script answers them with `confirm`.
    form.fields["baselines"].error_messages["invalid_choice"] = _NOT_A_BASELINE
    cleaned_data(form, names)
    return form.settings, form.doubts


def _reject_repeated_measures(marks: GradingMarks, grading: Grading) -> None:
    """Refuse a short key beside a part with its measure, which it might be meant to replace."""
    measures = {part.measure for part in grading.scheme.parts}
    if keys := [key for key, one in _SHORT_KEYS.items() if one in measures and getattr(marks, key)]:
        message = "`parts` already has this measure. Give both as parts."
        raise invalid(*((f"marks.{key}", message) for key in keys))


def _editor_values(marks: GradingMarks, grading: Grading) -> tuple[dict[str, Any], dict[str, str]]:
    """Return the inputs of the marks editor, and the API's names for the form's fields.

    The inputs have the parts of `grading`, and then one for each short key.
    """
    texts = list(map(PartText.of, grading.scheme.parts))
    names = _NAMES | ({} if texts else {"parts": "marks.points"})
    given = {f"threshold_{team}": float(one) for team, one in grading.threshold_marks.items()}
    keys = team_keys(grading.course, "marks.thresholds", marks.thresholds)
    for team, (slug, value) in zip(keys, marks.thresholds.items(), strict=True):
        given[f"threshold_{team}"], names[f"threshold_{team}"] = value, f"marks.thresholds.{slug}"
    for key, measure in _SHORT_KEYS.items():
        at = len(texts)
        if measure is Measure.BASELINES:
            if any(marks.thresholds.values()):
                texts.append(PartText(measure))
        elif value := getattr(marks, key):
            texts.append(PartText(measure, {"brief": "1"}))
            given[f"part_{at}_marks"] = value
            names[f"part_{at}_marks"] = names[f"part_{at}_measure"] = f"marks.{key}"
    return {**dict(input_values(texts)), **given, "maximum": marks.maximum}, names


def _inherited(grading: Grading) -> dict[str, Any]:
    """Return the defaults that a second column takes from the first, as on the page."""
    offered = unsaved_after(grading.tournament or grading.series)  # type: ignore[arg-type]
    names = ("late_penalty", "late_penalty_cap", "absent_get_zero", "best_runs", "first_day")
    return {name: value for name in names if (value := getattr(offered, name))}


def _read_parts(parts: list[GradingPart], grading: Grading) -> tuple[Part, ...]:
    teams = dict(grading.course.teams.filter(is_baseline=True).values_list("slug", "pk"))

    def find(slug: Any) -> int:
        if slug not in teams:
            raise DocumentError(f"This course has no baseline with the slug {slug!a}.")
        return teams[slug]

    try:
        found = read_parts([one.model_dump(exclude_none=True) for one in parts], find)
    except DocumentError as error:
        raise invalid(("marks.parts", str(error))) from error
    scheme = Scheme(found, maximum=Decimal(MAX_MAXIMUM))
    playing = plans.plan_of(grading.tournament or grading.series)  # type: ignore[arg-type]
    names = baseline_names(scheme.named_baselines)
    if problems := scheme_problems(scheme) or plan_problems(scheme, playing, names):
        paths = ("marks.parts" + f".{one.part}" * (one.part is not None) for one in problems)
        raise invalid(*zip(paths, (one.message for one in problems), strict=True))
    return found


def _default_marks(form: GradingForm) -> GradingMarks:
    part = "baselines_beaten" if form.playing else "points"
    return GradingMarks.model_validate({part: 100})
