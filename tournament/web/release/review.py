"""The contents of the *Release* page: which results become public, and which grades change."""

from __future__ import annotations

from enum import StrEnum
from typing import Any

from django.http import QueryDict
from django.urls import reverse

from tournament.classroom import release
from tournament.classroom.grades import calculated, disqualifications, selectors
from tournament.classroom.grades.calculation import graded_tournaments
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.scheme_texts import missing_baselines
from tournament.core.plurals import listed
from tournament.domain.tournaments import deadlines, late_window
from tournament.domain.tournaments.models import PERSONAL, Tournament

from .selection import Selection, is_browsing
from .table import GradeTable


class Choice(StrEnum):
    BOTH = "both"
    RESULTS = "results"
    GRADES = "grades"


_LABELS = {
    Choice.BOTH: "Results and grades",
    Choice.RESULTS: "Results only",
    Choice.GRADES: "Grades only",
}


def review_context(
    source: release.Source | None, grading: Grading | None, query: QueryDict, posted: QueryDict
) -> dict[str, Any]:
    """`posted` has the selection of a refused release or of another page, which is shown again."""
    runs = list(release.hidden_runs(source)) if source else []
    grading = grading and release.after_release(grading, [])
    offered = _choices(bool(runs), grading)
    what = next((one for one in offered if one == query.get("what")), offered[0])
    runs = [] if what == Choice.GRADES else runs
    extended = deadlines.open_extensions().filter(PERSONAL, tournament__in=runs)
    context: dict[str, Any] = {
        "source": source or grading,
        "what": what,
        "choices": [(f"?what={one}", _LABELS[one]) for one in offered if one != what],
        "choose": "choose" in query,
        "runs": runs,
        "button": f"Release {_LABELS[what].lower().removesuffix(' only')}",
        "action": "",
        "schemes": [],
        "grading": None,
        "obstacle": "",
        "is_pending": False,
        "still_submitting": listed(sorted(set(extended.values_list("team__name", flat=True)))),
    }
    if grading is None or what == Choice.RESULTS:
        return context | {"late_window": _late_window_note(runs, [])}
    grading = release.after_release(grading, runs)
    context["late_window"] = _late_window_note(runs, graded_tournaments(grading))
    context["action"] = reverse("grades:publish", args=[grading.pk])
    context["schemes"] = _scheme_links(source, grading) if source else []
    return context | _grades(grading, query, posted)


def _choices(has_hidden_results: bool, grading: Grading | None) -> list[Choice]:
    """Grades alone are offered only if they would not reveal hidden results."""
    if grading is None or not has_hidden_results:
        return [Choice.GRADES if grading else Choice.RESULTS]
    alone = [] if selectors.publication_blocker(grading) else [Choice.GRADES]
    return [Choice.BOTH, Choice.RESULTS, *alone]


def _late_window_note(runs: list[Tournament], graded: list[Tournament]) -> str:
    """The window concerns every team, so it unticks only those that have used it."""
    windows = late_window.open_windows().filter(pk__in=[one.pk for one in (*runs, *graded)])
    ends = {one: one.late_until for one in windows if one.late_until}
    if not ends:
        return ""
    end = deadlines.format_moment(max(ends.values()), next(iter(ends)).course.zone)
    risks = ["study the replays before they submit"] if ends.keys() & runs else []
    risks += ["change their grades"] if ends.keys() & graded else []
    return f"The late window is open until {end}, so teams can still {', and '.join(risks)}."


def _scheme_links(source: release.Source, shown: Grading) -> list[dict[str, Any]]:
    schemes = list(source.gradings.all())
    return [
        {"url": reverse("grades:publish", args=[one.pk]), "word": one.name, "current": one == shown}
        for one in schemes
        if len(schemes) > 1
    ]


def _grades(grading: Grading, query: QueryDict, posted: QueryDict) -> dict[str, Any]:
    if obstacle := selectors.publication_blocker(grading):
        return {"grading": grading, "obstacle": obstacle}
    is_stored = not (grading.released_runs or calculated.lacks_basis(grading))
    grades = None if is_stored else calculated.for_release(grading)
    preview = selectors.preview_of(grading, grades, with_users=False)
    if preview.is_pending and not is_browsing(posted):  # waiting would lose the selection
        return {"grading": grading, "preview": preview, "is_pending": True}
    groups = selectors.groups_of(preview, selectors.team_issues(grading))
    selection = Selection.of(preview, groups, query, posted)
    warnings = [
        selection.warning,
        *missing_baselines.warnings(grading),
        selectors.hidden_runs_note(grading),
        disqualifications.warning(grading.course_id, preview.marks),
    ]
    return {
        "grading": grading,
        "preview": preview,
        "warnings": list(filter(None, warnings)),
        "table": GradeTable(grading, preview, groups, selection, has_all_boxes="choose" in query),
        "sends": not posted or "send" in posted,
    }
