"""The API request bodies that create or change a series, and their conversion to `SeriesForm`."""

from __future__ import annotations

from typing import Annotated, Any, Literal, get_args

from pydantic import Field, create_model

from tournament.classroom.series.models import Series
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.settings_table import SETTINGS, Kind
from tournament.web.series.forms import SeriesForm
from tournament.web.tournaments.forms import ALL, CHOSEN, WITH_BASELINES

from .error_handlers import cleaned_data, invalid
from .form_input import DayText, StrictBody, form_values, initial_values, team_keys
from .tournament_settings import BODY_FIELDS, api_path, reject_ignored_settings

Weekday = Literal["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"]
WEEKDAYS: tuple[Weekday, ...] = get_args(Weekday)
_Clock = Annotated[str, Field(pattern=r"^[0-9]{2}:[0-9]{2}$", examples=["23:59"])]
_NAMES = {name: api_path(name) for name in SETTINGS} | {
    "at": "time",
    "also": "extra_dates",
    "without": "skipped_dates",
}
"""Maps the form's field names to the API's."""
_SHARED = {
    name: field
    for name, field in BODY_FIELDS.items()
    if name not in ("name", "deadline", "starts_automatically")
}
_SHORTCUTS = ("release", "freeze", "release_all_at")  # the page's names for `results` and its times


class _Settings(create_model("Settings", __base__=StrictBody, **_SHARED)):  # type: ignore[misc]
    name: str | None = Field(None, description="Each run gets this name, followed by its date.")
    time: _Clock | None = Field(
        None, description="Each run's deadline, in the course's time zone. The default is 02:00."
    )
    first_day: DayText | None = Field(None, description="The default is today.")
    last_day: DayText | None = Field(None, description="Without it, only `extra_dates` have runs.")
    weekdays: list[Weekday] | None = Field(None, description="The default is every day.")
    extra_dates: list[DayText] | None = None
    skipped_dates: list[DayText] | None = None
    publish_weekday: Weekday | None = Field(
        None, description="Publish the hidden results of finished runs on this day of every week."
    )
    publish_time: _Clock | None = Field(None, description="The default is 09:00.")


class SeriesChanges(_Settings):
    """Settings of a series. An omitted one stays as it is, and null restores the default."""

    confirm: bool = Field(False, description="Show hidden results even if a team can still submit.")


class NewSeries(_Settings):
    """The settings of a series. An omitted or null setting gets the default of the page."""

    model_config = {
        "json_schema_extra": {
            "examples": [
                {
                    "name": "League",
                    "weekdays": ["friday"],
                    "time": "23:59",
                    "last_day": "2027-06-25",
                }
            ]
        }
    }

    name: str = Field(description="Each run gets this name, followed by its date.")


def validated_form(body: _Settings, course: Course, series: Series | None = None) -> SeriesForm:
    """Return a valid `SeriesForm` that creates a series or changes `series`, or raise a Problem."""
    defaults, given = initial_values(SeriesForm(course=course)), _given(body, course)
    data = initial_values(SeriesForm(course=course, series=series)) if series else dict(defaults)
    if series is None and given.get("layouts") is not None:
        defaults["mazes"] = data["mazes"] = []  # chosen layouts replace the game's mazes too
    if given.get("baselines") is not None:
        data.pop("teams", None)
    data |= {name: defaults.get(name) if value is None else value for name, value in given.items()}
    data = {name: value for name, value in data.items() if name not in _SHORTCUTS}
    if given.get("results") is None and (
        "results" in given or not series or series.hides_if_graded
    ):
        data["results"] = "hidden" if series and series.gradings.exists() else ""
    data["field"] = (
        CHOSEN
        if data.get("teams") is not None
        else (ALL if data.get("baselines") is None else WITH_BASELINES)
    )
    data["mazes"] = ", ".join(map(str, data["mazes"]))
    form = SeriesForm(data, course=course, series=series)
    reject_ignored_settings(body.model_copy(update={"results": data["results"]}), form.choices)
    if body.publish_weekday and data["results"] in ("", "public"):
        raise invalid(("publish_weekday", "This setting needs hidden or frozen `results`."))
    cleaned_data(form, _NAMES)
    return form


def _given(body: _Settings, course: Course) -> dict[str, Any]:
    """Return the settings sent in `body`, converted to the names and formats of `SeriesForm`."""
    sent = body.model_dump(exclude_unset=True, exclude={"confirm"})
    if "limits" in sent:
        every = {one.api.name: None for one in SETTINGS.values() if one.is_limit}
        limits = sent.pop("limits")
        sent |= {
            f"limits.{name}": one for name, one in (every if limits is None else limits).items()
        }
    given = form_values(sent, _NAMES)
    for name, value in given.items():
        if value is None:
            continue
        if name in SETTINGS and SETTINGS[name].kind is Kind.TEAM_KEYS:
            given[name] = team_keys(course, name, value)
        elif name in ("also", "without"):
            given[name] = ", ".join(value)
        elif name == "weekdays":
            given[name] = sorted(set(map(WEEKDAYS.index, value)))
        elif name == "publish_weekday":
            given[name] = WEEKDAYS.index(value)
    return given
