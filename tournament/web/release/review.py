"""The contents of the *Release* page: which results become public, and which grades change."""

from __future__ import annotations

from enum import StrEnum
from typing import Any

from django.core.paginator import Paginator
from django.db.models import prefetch_related_objects
from django.http import QueryDict

from tournament.classroom import release
from tournament.classroom.grades import calculated, missing_baselines, selectors
from tournament.classroom.grades.models import Grading
from tournament.core.plurals import listed
from tournament.domain.tournaments import deadlines

PER_PAGE = 25  # keeps the page under 150 kB, of which shared styles and scripts take about 100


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
    """`posted` has the selection of a release that was refused, so that it is shown again."""
    runs = list(release.hidden_runs(source)) if source else []
    grading = grading and release.after_release(grading, [])
    offered = _choices(bool(runs), grading)
    what = next((one for one in offered if one == query.get("what")), offered[0])
    runs = [] if what == Choice.GRADES else runs
    extended = deadlines.open_extensions().filter(tournament__in=runs)
    context: dict[str, Any] = {
        "source": source or grading,
        "what": what,
        "choices": [
            {"url": f"?what={one}", "word": _LABELS[one], "current": one == what}
            for one in offered
            if len(offered) > 1
        ],
        "runs": runs,
        "still_submitting": listed(sorted(set(extended.values_list("team__name", flat=True)))),
    }
    if grading is None or what == Choice.RESULTS:
        return context
    context["schemes"] = list(source.gradings.all()) if source else []
    return context | _grades(release.after_release(grading, runs), query, posted)


def _choices(has_hidden_results: bool, grading: Grading | None) -> list[Choice]:
    """Grades alone are offered only if they would not reveal hidden results."""
    if grading is None or not has_hidden_results:
        return [Choice.GRADES if grading else Choice.RESULTS]
    alone = [] if selectors.publication_blocker(grading) else [Choice.GRADES]
    return [Choice.BOTH, Choice.RESULTS, *alone]


def _grades(grading: Grading, query: QueryDict, posted: QueryDict) -> dict[str, Any]:
    if obstacle := selectors.publication_blocker(grading):
        return {"grading": grading, "obstacle": obstacle}
    grades = calculated.for_release(grading) if grading.released_runs else None
    preview = selectors.preview_of(grading, grades, with_users=False)
    groups = selectors.groups_of(preview, selectors.team_issues(grading))
    if "only" in posted:
        only = set(posted.getlist("only"))
    else:
        only = {one.key for one in groups if one.is_suggested and query.get("select") != "none"}
    # After a refusal the grades may differ from those that the user chose to lower.
    is_current = bool(posted) and posted.get("seen") == preview.digest
    rows = sorted(preview.rows, key=lambda row: (not row.is_lowered, not row.changes_value))
    page = Paginator(rows, PER_PAGE).get_page(query.get("page"))
    kept_page = Paginator(preview.kept, PER_PAGE).get_page(query.get("kept"))
    prefetch_related_objects([row.person for row in (*page, *kept_page)], "user")
    return {
        "grading": grading,
        "preview": preview,
        "warnings": [
            *missing_baselines.warnings(grading),
            selectors.hidden_runs_note(grading),
            *selectors.grade_warnings(grading.course_id, preview.grades),
        ],
        "groups": groups,
        "with_issues": [one for one in groups if one.issues],
        "ready": [one for one in groups if not one.issues],
        "only": only,
        "chooses_teams": "select" in query or "only" in posted,
        "lower": set(posted.getlist("lower") if is_current else ()),
        "page": page,
        "kept_page": kept_page,
    }
