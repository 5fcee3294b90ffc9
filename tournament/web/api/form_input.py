"""Helpers for API endpoints that validate a JSON body with one of the website's Django forms."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from datetime import date
from typing import Annotated, Any

from django.forms import BaseForm
from django.http import QueryDict
from pydantic import AfterValidator, BaseModel, ConfigDict, Field
from pydantic_core import PydanticCustomError

from tournament.core.plurals import listed
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Course, Enrolment

from .error_handlers import invalid

_TIME = re.compile(
    r"(?P<minute>\d{4}-\d\d-\d\d[T ]\d\d:\d\d)(:[0-5]\d(\.\d{1,9})?)?"
    r"(?P<offset>Z|[+-]\d\d(:?[0-5]\d)?)?",
    re.ASCII,
)


class StrictBody(BaseModel):
    """A request body that rejects unknown keys and values of the wrong JSON type."""

    model_config = ConfigDict(extra="forbid", strict=True, allow_inf_nan=False)


def _match_time(text: str) -> re.Match[str]:
    if found := _TIME.fullmatch(text.strip().upper()):
        return found
    raise PydanticCustomError(
        "time", "Enter a date and a time, such as 2027-03-01T23:59 or 2027-03-01T23:59:00+01:00."
    )


def _without_seconds(text: str) -> str:
    found = _match_time(text)
    return found["minute"] + (found["offset"] or "")


def _checked_day(text: str) -> str:
    try:
        return date.fromisoformat(text).isoformat()
    except ValueError:
        raise PydanticCustomError("day", "Enter a date, such as 2027-03-01.") from None


# Times stay text, so that the form applies the course's time zone exactly as it does for a page.
_EXAMPLE = Field(examples=["2027-03-01T23:59"])
TimeText = Annotated[str, AfterValidator(lambda text: _match_time(text)[0]), _EXAMPLE]
DeadlineText = Annotated[str, AfterValidator(_without_seconds), _EXAMPLE]
"""A deadline includes its whole minute, so its seconds are dropped."""
DayText = Annotated[str, AfterValidator(_checked_day), Field(examples=["2027-03-01"])]
Slug = Annotated[str, Field(max_length=100)]
Text = Annotated[str, Field(max_length=1000)]
"""Text for a form that does not sanitise it. Unlike `str`, this rejects invalid Unicode."""


def initial_values(form: BaseForm) -> dict[str, Any]:
    """Return the data that a browser would send for the unchanged form."""
    return {field.name: field.initial for field in form if field.initial is not None}


def team_keys(course: Course, field: str, slugs: Iterable[str]) -> list[int]:
    """Return the IDs of the teams with these slugs. An unknown slug is a Problem for `field`."""
    known = dict(Team.objects.filter(course=course).values_list("slug", "pk"))
    wanted = list(slugs)
    if unknown := [ascii(slug) for slug in wanted if slug not in known]:
        raise invalid((field, f"This course has no team with the slug {listed(unknown)}."))
    return [known[slug] for slug in wanted]


def query_dict(values: Mapping[str, object]) -> QueryDict:
    """Return the values as the text that a browser would post."""
    data = QueryDict(mutable=True)
    data.update({name: str(value) for name, value in values.items()})
    return data


def person_of(course: Course, field: str, key: int) -> Enrolment:
    """Return the course's enrolment with the ID `key`, or raise a Problem that names `field`."""
    if found := course.enrolments.filter(pk=key).first():
        return found
    raise invalid((field, "This course has no person with this ID."))


def form_values(given: Mapping[str, Any], names: Mapping[str, str]) -> dict[str, Any]:
    """Rename the API's fields to the form's. `names` maps the form's names to the API's."""
    form_names = {api_name: name for name, api_name in names.items()}
    return {form_names.get(name, name): value for name, value in given.items()}
