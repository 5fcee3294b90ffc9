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
from tournament.classroom.grades.release_guard import grade_obstacles
from tournament.core.plurals import listed
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.late_code import late_code_in
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline.release_guard import release_obstacles

from .selection import Selection, is_browsing
from .table import GradeTable


class Choice(StrEnum):
    BOTH = "both"
    RESULTS = "results"
    GRADES = "grades"


_ALL_RUNS = "all-runs"
_LABELS = {
    Choice.BOTH: "Results and grades",
    Choice.RESULTS: "Results only",
    Choice.GRADES: "Grades only",
}


def shown_offer(source: release.Source | None, query: QueryDict) -> release.Offer:
    offer = release.offer_for(source)
    if _ALL_RUNS in query and offer.later:
        return release.Offer(sorted([*offer.runs, *offer.later], key=lambda run: run.pk), [], True)
    return offer


def review_context(
    source: release.Source | None,
    offer: release.Offer,
    grading: Grading | None,
    query: QueryDict,
    posted: QueryDict,
    *,
    is_column: bool,
) -> dict[str, Any]:
    """Return the *Release* page's context. `posted` is used to restore the user's checkboxes.

    `is_column` is true if the user opened the page from the grading rather than the tournament.
    """
    grading = grading and release.after_release(grading, [])
    offered = _choices(offer.runs, grading, is_column=is_column)
    what = next((one for one in offered if one == query.get("what")), offered[0])
    runs, later = ([], []) if what == Choice.GRADES else (offer.runs, offer.later)
    grading = None if what == Choice.RESULTS else grading and release.after_release(grading, runs)
    graded = graded_tournaments(grading) if grading else []
    kept = f"&{_ALL_RUNS}" * (_ALL_RUNS in query)
    context: dict[str, Any] = {
        "source": source or grading,
        "what": what,
        "choices": [(f"?what={one}{kept}", _LABELS[one]) for one in offered if one != what],
        "choose": "choose" in query,
        "runs": runs,
        "later": listed([f"{run.night:%-d %B}" for run in later]),
        "all_runs_url": f"?what={what}&{_ALL_RUNS}",
        "button": f"Release {_LABELS[what].lower().removesuffix(' only')}",
        "action": reverse("grades:publish", args=[grading.pk]) if grading else "",
        "query": f"?what={what}{kept}",
        "gradings": _grading_links(source, grading) if source and grading else [],
        "grading": None,
        "obstacle": "",
        "is_pending": False,
        "early_release": release_obstacles(runs),
        "confirmed": posted.getlist("confirm"),
        "late_window": _late_window_note([run for run in graded if run not in runs]),
    }
    return context | _grades(grading, query, posted) if grading else context


def _choices(runs: list[Tournament], grading: Grading | None, *, is_column: bool) -> list[Choice]:
    """Return the release options (results, grades or both), with the default first.

    Grades alone are offered only if they would reveal no hidden results.
    """
    if grading is None or not runs:
        return [Choice.GRADES if grading else Choice.RESULTS]
    has_grades = grading.published_at or graded_tournaments(grading)
    alone = [Choice.GRADES] if has_grades and not selectors.publication_blocker(grading) else []
    if any(map(grading.is_for, runs)):
        return [Choice.BOTH, Choice.RESULTS, *alone]
    return [*alone, Choice.RESULTS] if is_column else [Choice.RESULTS, *alone]


def _late_window_note(graded: list[Tournament]) -> str:
    """Return a note that an open late window can still change the grades, or ""."""
    ends = [one.window_until for one in late_code_in(graded).values() if one.window_until]
    if not ends:
        return ""
    end = deadlines.format_moment(max(ends), graded[0].course.zone)
    return f"The late window is open until {end}, so teams can still change their grades."


def _grading_links(source: release.Source, shown: Grading) -> list[dict[str, Any]]:
    gradings = list(source.gradings.all())
    return [
        {"url": reverse("grades:publish", args=[one.pk]), "word": one.name, "current": one == shown}
        for one in gradings
        if len(gradings) > 1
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
        selectors.hidden_runs_note(grading),
        disqualifications.new_warning(grading.course_id, preview.marks, grading),
    ]
    return {
        "grading": grading,
        "preview": preview,
        "obstacles": grade_obstacles(grading, preview, is_reviewed=True),
        "warnings": list(filter(None, warnings)),
        "table": GradeTable(grading, preview, groups, selection, has_all_boxes="choose" in query),
        "sends": not posted or "send" in posted,
    }
