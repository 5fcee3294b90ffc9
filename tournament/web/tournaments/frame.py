"""The header and the tabs that all pages of a tournament share, whether or not it repeats."""

from __future__ import annotations

from typing import Any
from urllib.parse import urlencode

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.urls import reverse

from tournament.classroom import release
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.core.plurals import counted
from tournament.domain.permissions import Resource
from tournament.domain.tournaments import selectors
from tournament.domain.tournaments.labels import (
    computed_by_alternatives,
    computed_by_choices,
    effective_computed_by,
    uses_volunteers,
)
from tournament.domain.tournaments.models import ComputedBy, Tournament
from tournament.domain.tournaments.progress import progress
from tournament.domain.tournaments.states import TournamentState
from tournament.web.common.access import may
from tournament.web.common.agenda import Agenda
from tournament.web.stalls import report
from tournament.web.tournaments.progress_header import ProgressHeader
from tournament.web.tournaments.summary import (
    release_text,
    schedule_text,
    series_summary,
    share_text,
    summary,
)

Source = release.Source
Links = list[dict[str, Any]]

_RESULTS = {
    "crosstable": ("Cross-table", "cross-table/"),
    "jobs": ("Pairings", "jobs/"),
    "numbers": ("Statistics", "statistics/"),
}
_SERIES = {"overview": ("Season", "season/"), "numbers": _RESULTS["numbers"]}
_STAFF_RESULTS = {"similar": ("Code similarity", "similar/"), "audit": ("Activity log", "audit/")}


def render_tab(
    request: HttpRequest, source: Source, tab: str, template: str, **context: Any
) -> HttpResponse:
    """Render a tab, or a notice if the results are hidden from the visitor.

    `tab` is "overview", "teams", "results", "grades", "settings", or the key of a results table.
    With `feed_parts` in the context, the header and the banner are taken from there.
    """
    if isinstance(source, Series):
        return render(request, template, _series_header(request, source, tab) | context)
    is_staff = may(request, Resource.STAFF)
    if is_staff and source.withholds:
        source = source.in_full()
    gradings = list(Grading.objects.filter(course=source.course_id)) if is_staff else []
    parts = context.get("feed_parts")
    shared: dict[str, Any]
    shared = {"tournament": source} if parts else header_context(request, source, gradings)
    shared |= {"feed": feed_url(request, source), "feed_parts": parts}
    if source.visibility.shows_nothing:
        if source.is_knockout and tab == "overview":  # the bracket, as far as it is revealed
            return render(request, template, shared | context | {"is_hidden": True})
        return render(request, "tournaments/results_hidden.html", shared)
    overview = {"overview": ("Bracket" if source.is_knockout else "Standings", "")}
    if is_staff and source.series_id:  # The season table has a run's teams, grades and menu.
        if source.started_at:
            shared["tables"] = _links(source, overview | _RESULTS | _STAFF_RESULTS, tab)
    elif is_staff:
        shared["tabs"] = _staff_tabs(request, source, tab, gradings)
        if source.started_at and tab in (tables := _RESULTS | _STAFF_RESULTS):
            shared["tables"] = _links(source, tables, tab)
    else:
        shared["tabs"] = _links(source, overview | _RESULTS, tab)
    return render(request, template, shared | context)


def header_context(
    request: HttpRequest, tournament: Tournament, gradings: list[Grading] | None = None
) -> dict[str, Any]:
    """Return the header's context for one visitor. `gradings` are those of the whole course."""
    context = public_header_context(tournament)
    context["may_manage"] = may(request, Resource.MANAGE)
    if may(request, Resource.STAFF):
        if gradings is None:
            gradings = list(Grading.objects.filter(course=tournament.course_id))
        results = "" if tournament.started_at else f"results {release_text(tournament)}"
        parts = (context["lead"], share_text(tournament, gradings), results)
        context["lead"] = " · ".join(filter(None, parts))
    if context["may_manage"]:
        context["needs"] = [
            *report.tournament_stalls(tournament),
            *selectors.tournament_todos(tournament, context["progress_header"].progress),
        ]
        if tournament.started_at:
            button = _release_button(tournament, gradings or [])
            is_due = bool(button) and Agenda(request).is_release_due(tournament)
            context |= button | {"is_release_due": is_due} | _projector_button(tournament)
    return context


def public_header_context(tournament: Tournament) -> dict[str, Any]:
    """Return the part of the header's context that is the same for every visitor."""
    computed_by = effective_computed_by(tournament)
    header = ProgressHeader(tournament, progress(tournament), computed_by != ComputedBy.SERVER)
    return {
        "tournament": tournament,
        "lead": summary(tournament),
        "played_by": computed_by.label if computed_by_choices() else "",
        "progress_header": header,
        "alternatives": computed_by_alternatives(tournament),
        "has_volunteers": uses_volunteers(),
    }


def feed_url(request: HttpRequest, tournament: Tournament, **query: str | int) -> str:
    """Return the URL that the visitor's page polls, or "" if nothing can change."""
    if not tournament.has_feed:
        return ""
    name = "tournaments:staff_feed" if may(request, Resource.STAFF) else "tournaments:feed"
    return reverse(name, args=[tournament.slug]) + (f"?{urlencode(query)}" if query else "")


def _series_header(request: HttpRequest, series: Series, tab: str) -> dict[str, Any]:
    context: dict[str, Any] = {"series": series, "tabs": _links(series, _SERIES, tab)}
    if not may(request, Resource.STAFF):
        return context | {"lead": schedule_text(series)}
    gradings = list(series.course.gradings.all())
    context["lead"] = series_summary(series, gradings)
    if not may(request, Resource.MANAGE):
        return context
    if tab == "overview" and series.nights.exclude(started_at=None).exists():
        context |= _release_button(series, gradings)
    return context | {
        "tabs": _links(series, _SERIES | {"settings": ("Settings", "settings/")}, tab)
    }


def _release_button(source: Source, gradings: list[Grading]) -> dict[str, Any]:
    own = release.gradings_of(source, gradings)
    is_needed = isinstance(source, Series) or not own
    hidden = [run.night for run in release.offer_for(source).runs] if is_needed else []
    if not (own or hidden):
        return {}
    what = ""
    if isinstance(source, Series) and hidden:
        what = counted(len(hidden), "run") if hidden[1:] else f"{hidden[0]:%-d %b}"
    return {"release_url": f"{source.get_absolute_url()}release/", "released": what}


def _projector_button(tournament: Tournament) -> dict[str, Any]:
    """Return the context of the header's projector button, or {} if the button is not shown.

    A knockout with hidden results is meant to be projected first, so its release is not shown as
    due.
    """
    if tournament.state != TournamentState.FINISHED:
        return {}
    button = {"projector_url": reverse("tournaments:projector", args=[tournament.slug])}
    if tournament.is_knockout and tournament.withholds:
        is_due = not release.offer_for(tournament).is_early
        return button | {"is_projector_due": is_due, "is_release_due": False}
    return button if tournament.is_knockout or tournament.withholds else {}


def _staff_tabs(
    request: HttpRequest, tournament: Tournament, current: str, gradings: list[Grading]
) -> Links:
    manages = may(request, Resource.MANAGE)
    tabs = {"overview": ("Overview", "")}
    if manages:
        tabs["teams"] = ("Teams and extra time", "teams/")
    if tournament.started_at:
        tabs["results"] = ("Results", "cross-table/")
    own = release.gradings_of(tournament, gradings)
    if own or (manages and tournament.state != TournamentState.CANCELLED):
        tabs["grades"] = ("Grades", own[0].get_absolute_url() if own else "grades/")
    if manages:
        tabs["settings"] = ("Settings", "settings/")
    if current in _RESULTS | _STAFF_RESULTS:
        current = "results" if tournament.started_at else "settings"
    return _links(tournament, tabs, current)


def _links(source: Source, pages: dict[str, tuple[str, str]], current: str) -> Links:
    base = source.get_absolute_url()
    return [
        {"url": path if path[:1] == "/" else base + path, "word": label, "current": key == current}
        for key, (label, path) in pages.items()
    ]
