"""Views for a league's season table, the page behind each cell, and changes to a future run."""

from __future__ import annotations

from datetime import date
from typing import Any

from django import forms
from django.contrib import messages
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_http_methods, require_safe

from tournament.classroom.grades import calculated
from tournament.classroom.grades.calculation import source_tournaments
from tournament.classroom.grades.comparison.overview import Overview
from tournament.classroom.grades.grading_texts import description
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.selectors import own_grades
from tournament.classroom.series import single_runs
from tournament.classroom.series.models import Series
from tournament.classroom.series.season import Run, run_on, runs_of, skipped_days
from tournament.domain.permissions import Resource, require
from tournament.domain.tournaments.deadlines import format_moment
from tournament.domain.tournaments.graded_runs import Season
from tournament.web.common.access import SignedInRequest, may, requires
from tournament.web.common.agenda import Agenda, first_step
from tournament.web.common.current_course import current_access
from tournament.web.common.flash_messages import flash_result, validated_data
from tournament.web.common.learning_platform import sections_of
from tournament.web.extensions.forms import ExtraTimeForm
from tournament.web.extensions.granting import grant, has_published_code
from tournament.web.grades.column_status import status_context
from tournament.web.tournaments.frame import render_tab

from .table import SeasonTable, Visitor
from .team_run import TeamRun
from .totals import GradeTotals, RankTotals

RANKS = "ranks"


class MoveForm(forms.Form):
    to = forms.DateField(label="New date")


@require_safe
@requires(Resource.STANDINGS)
def table(request: HttpRequest, pk: int) -> HttpResponse:
    series, visitor = _series(pk), _visitor(request)
    runs, user = runs_of(series), request.user.pk
    has_results = any(run.started for run in runs)
    every = (
        list(Grading.objects.filter(Season.grading_filter(series.pk))) if visitor.is_staff else None
    )
    gradings = [one for one in every or () if one.series_id]
    grading = _shown_column(gradings, runs, request.GET.get("column", ""))
    context: dict[str, Any] = {"skipped": skipped_days(series) if visitor.manages else []}
    season = Season.load(pk) if every is None else Season(pk, [one.scope for one in every])
    last: GradeTotals | RankTotals
    if grading:
        grading.loaded_sources = source_tournaments(grading)
        is_current, overview = calculated.catch_up(grading), Overview(grading)
        last = GradeTotals(overview, is_current=is_current)
        context |= {"grading": grading, "lines": description.describe(grading)}
        pending = {"is_pending": has_results}
        context |= status_context(request, overview) if is_current else pending
    else:
        last = RankTotals([run.started for run in runs if run.started and season.counts(run.key)])
    released = own_grades(user, series.course) if user and not visitor.is_staff else []
    own = [one for one in released[::-1] if one.grading.series_id == series.pk]
    context |= _next_step(request, series, context) if visitor.manages else {}
    shown = SeasonTable(series, runs, season, visitor, request.GET, last, grading, own)
    context["table"] = shown
    context["views"] = _views(shown, gradings) if has_results else []
    return render_tab(request, series, "overview", "season/table.html", **context)


def _next_step(request: HttpRequest, series: Series, status: dict[str, Any]) -> dict[str, Any]:
    agenda = Agenda(request)
    if step := first_step(agenda.decisions(series.pk)):
        return {"step": step}
    if agenda.is_release_due(series):
        return {"is_release_due": True}
    sent, takes_grades = status.get("sent"), any(one.grade_scopes for one in sections_of(request))
    return {
        "is_send_due": sent.needs_action if sent else takes_grades,
        "is_export_due": agenda.is_export_due,
    }


def _shown_column(gradings: list[Grading], runs: list[Run], wanted: str) -> Grading | None:
    """Return the grading with the ID `wanted`, else the latest run's, or None to show ranks."""
    latest = max((run.day for run in runs if run.started), default=date.min)
    chosen = sorted(gradings, key=lambda one: (str(one.pk) != wanted, not one.covers(latest)))
    return chosen[0] if chosen and wanted != RANKS else None


def _views(season: SeasonTable, gradings: list[Grading]) -> list[dict[str, Any]]:
    labels = {str(one.pk): one.name if len(gradings) > 1 else "Marks" for one in gradings}
    current = str(season.grading.pk) if season.grading else RANKS
    return [
        {"url": season.url_with(column=key), "word": label, "current": key == current}
        for key, label in (labels and labels | {RANKS: "Ranks"}).items()
    ]


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def future_run(request: SignedInRequest, pk: int, day: str) -> HttpResponse:
    """Move, skip or restore a run. The forms are in the season table."""
    series, when = _series(pk), _day(day)
    if request.method == "POST":
        with flash_result(request):
            _change_run(request, series, when)
    elif (run := run_on(series, when)) and run.started:
        return redirect(run.started)
    return redirect(series.season_url)


def _change_run(request: SignedInRequest, series: Series, day: date) -> None:
    name, actor = f"The run of {day:%-d %B}", request.user
    if "move" in request.POST:
        to = validated_data(MoveForm(request.POST))["to"]
        warnings = single_runs.move(series=series, day=day, to=to, actor=actor)
        done = f"{name} was moved to {format_moment(series.moment(to), series.course.zone)}."
    elif "skip" in request.POST:
        warnings = single_runs.skip(series=series, day=day, actor=actor)
        done = f"{name} is skipped."
    else:
        warnings = single_runs.restore(series=series, day=day, actor=actor)
        done = f"{name} is scheduled again."
    messages.success(request, done)
    for warning in warnings:
        messages.warning(request, warning)


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.STANDINGS)
def cell(request: SignedInRequest, pk: int, day: str, team: int) -> HttpResponse:
    series, visitor, when = _series(pk), _visitor(request), _day(day)
    if request.method == "POST":
        require(request.user, Resource.MANAGE, series.course)
    run, shown = run_on(series, when), get_object_or_404(series.course.teams, pk=team)
    if run is None:
        text = f"There is no run on {when:%-d %B}. It may have been moved or skipped."
        messages.error(request, f"Nothing was saved. {text}" if request.POST else text)
        return redirect(series.season_url)
    if not (visitor.is_staff or (run.started and not run.started.withholds)):
        return redirect(run.started or series.season_url)
    if request.POST and run.is_cancelled:
        messages.error(request, "Nothing was saved, because this run has been cancelled.")
    page = TeamRun(run, shown, visitor, request.GET)
    context: dict[str, Any] = {"series": series, "run": run, "team": shown, "cell": page}
    if visitor.manages and not run.is_cancelled:
        data = request.POST or None
        form = ExtraTimeForm(data, course=series.course, source=run.target, team=shown)
        if granted := grant(request, form, request.path):
            return granted
        form.show_current(page.granted)
        context |= {"form": form, "extra_time": page.extra_time}
        context["sources_published"] = run.started and has_published_code(run.started)
    return render(request, "season/cell.html", context, status=422 if request.POST else 200)


def _series(pk: int) -> Series:
    return get_object_or_404(Series.objects.select_related("course"), pk=pk)


def _day(text: str) -> date:
    try:
        return date.fromisoformat(text)
    except ValueError:
        raise Http404("This is not a date.") from None


def _visitor(request: HttpRequest) -> Visitor:
    is_staff, manages = may(request, Resource.STAFF), may(request, Resource.MANAGE)
    return Visitor(is_staff, manages, current_access(request).team)
