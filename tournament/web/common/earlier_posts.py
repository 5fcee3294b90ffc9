"""Translation of posts from the forms of earlier releases, with one function per form.

A page can stay open in a browser during an upgrade. Its post lacks the newer fields, and must not
reset the settings that they stand for.

`ReleaseFields` and `PartsForm` read their earlier fields themselves, because the API sends them.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from django import forms
from django.http import QueryDict
from django.utils.datastructures import MultiValueDict

from tournament.classroom.courses.access import Access

_PRACTICE_LIMITS = {"practice_matches", "comparisons", "comparison_matches"}
_FIRST_COURSE_FIELDS = {"name", "access", "time_zone", "students_choose_teams"}


def course_settings(
    posted: QueryDict, stored: Mapping[str, Any], fields: Iterable[str]
) -> tuple[dict[str, Any], set[str]]:
    """Complete a posted course settings form. Return the data and the field names not to save.

    A missing checkbox counts as unticked only if the post has the hidden field `complete`, because
    an older form may lack the box. `stored` fills the gaps, in case the form is shown again.
    """
    newer = _PRACTICE_LIMITS if "complete" in posted else {"is_private", *fields}
    kept = newer - _FIRST_COURSE_FIELDS - posted.keys()
    data = posted.dict() | {name: stored.get(name, True) for name in kept}
    if "access" in posted:
        return data, kept - {"is_private"}
    boxes = {name: _is_ticked(data, name) for name in ("anyone_joins", "is_private")}
    return data | {"access": Access.combining(**boxes)}, kept


def extra_time(posted: QueryDict, every_deadline: str) -> QueryDict:
    """Translate the old accommodation form, whose holder is a person ("p12") or a team ("t3")."""
    data = posted.copy()
    if (holder := posted.get("accommodation-holder")) is not None:
        data["student" if holder.startswith("p") else "team"] = holder[1:]
        data["tournament"] = every_deadline
        for name in ("hours", "reason"):
            data[name] = posted.get(f"accommodation-{name}", "")
    return data


def new_series(posted: QueryDict, repeat: str) -> None:
    """Add `repeat` to a post from the separate page for a new series, which had no such field."""
    posted.setdefault("repeat", repeat)


def series_settings(posted: Mapping[str, Any], values: dict[str, Any]) -> dict[str, Any]:
    """Return the `values` to save for a series.

    Old forms have no fields for the weekly time of releasing results, so that time is not changed.
    """
    withholds = posted.get("results") in ("frozen", "hidden")
    if "release" in posted or "publish_weekday" in posted or not withholds:
        return values
    return {name: values[name] for name in values.keys() - {"publish_weekday", "publish_time"}}


def grading_settings(posted: Mapping[str, Any], stored: Mapping[str, Any]) -> dict[str, Any]:
    """Return the `stored` values of the fields that an old grading form does not have."""
    newer = () if "seen" in posted else ("source", "is_shown_to_students")
    return {name: stored[name] for name in newer if name not in posted}


def has_late_penalty(form: forms.Form) -> bool:
    """Return True if the post has late penalty fields, so the form must show their errors."""
    return any(form.add_prefix(name) in form.data for name in ("late_penalty", "late_penalty_cap"))


def allows_no_layout(cleaned: Mapping[str, Any]) -> bool:
    """Return True for an old game form (no `shown` field), where ticking no layout meant all."""
    return not cleaned.get("shown")


def regrading(posted: Any, first_run: str) -> Any:
    """Treat an old form's ticked `regrade` box as a request to regrade from `first_run` onwards."""
    data = posted.copy()
    if _is_ticked(posted, "regrade") and not posted.get("regrade_from"):
        data["regrade_from"] = first_run
    return data


def _is_ticked(data: Mapping[str, Any], name: str) -> bool:
    return bool(forms.CheckboxInput().value_from_datadict(data, MultiValueDict(), name))
