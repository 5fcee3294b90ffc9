"""The settings of a repeating tournament, and the course's calendar feed."""

from __future__ import annotations

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.utils.text import get_text_list
from django.views.decorators.http import require_http_methods, require_POST, require_safe

from tournament.classroom.grades.grading_texts.description import describe_all
from tournament.classroom.series import calendar_feed, services
from tournament.classroom.series.models import Series
from tournament.domain.permissions import Resource, course_access
from tournament.domain.tournaments.deadlines import format_moment
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.private_courses import private_course_page
from tournament.web.tournaments.form_summary import form_summary
from tournament.web.tournaments.frame import render_tab
from tournament.web.tournaments.views import settings as settings_views

from .forms import SeriesForm


@require_safe
@requires(Resource.MANAGE)
def settings(request: SignedInRequest, pk: int) -> HttpResponse:
    series = _series(pk)
    return _settings_tab(request, series, SeriesForm(course=series.course, series=series))


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def edit(request: SignedInRequest, pk: int) -> HttpResponse:
    series = _series(pk)
    if request.method != "POST":
        return redirect("series:settings", pk)
    form = SeriesForm(request.POST, course=series.course, series=series)
    if not form.is_valid() or "preview" in request.POST:
        return _settings_tab(request, series, form)
    about_dates = [*form.game_warnings, *form.warnings_about_dates()]
    with flash_result(request, "Settings saved."):
        values = form.values()
        form.save_rates()
        about_dates += services.change(series=series, actor=request.user, **values)
        series.refresh_from_db()
        for warning in filter(
            None, [*about_dates, _kept_runs_warning(series), _overrides_warning(series)]
        ):
            messages.warning(request, warning)
    return redirect(series.season_url)


def _settings_tab(request: HttpRequest, series: Series, form: SeriesForm) -> HttpResponse:
    context = settings_views.form_context(request, form, form_summary(form))
    context["kept"] = _removed_dates_warning(series)
    context["has_results"] = series.nights.exclude(started_at=None).exists()
    gradings = list(series.gradings.select_related("series"))
    rules = describe_all(gradings)
    context["gradings"] = [(one, rules[one.pk]) for one in gradings]
    response = render_tab(request, series, "settings", "series/settings.html", **context)
    response.status_code = 422 if context["layout"].form_with_errors else 200
    return response


def _series(pk: int) -> Series:
    return get_object_or_404(Series.objects.select_related("course"), pk=pk)


def _kept_runs_warning(series: Series) -> str:
    """Return a warning that lists the drafts that would survive the end of the series, or ""."""
    runs = [
        f"{one} (deadline: {format_moment(one.submissions_close_at, series.course.zone)})"
        if one.submissions_close_at
        else one.name
        for one in services.customised_drafts(series)
    ]
    if not runs:
        return ""
    return (
        f"These runs are kept even if you end the schedule or skip their dates: {'; '.join(runs)}."
        " Each has its own deadline, extra time or grades. To cancel one of them,"
        " select its date in the season table."
    )


def _removed_dates_warning(series: Series) -> str:
    """Return a warning about the drafts that removing dates from a series affects, or "".

    It names the edited drafts that would be deleted, and those that would be kept because they have
    their own deadline, an extension or a grading.
    """
    kept = services.customised_drafts(series)
    names = [f"“{one}”" for one in services.drafts_with_overrides(series) if one not in kept]
    if not names:
        return _kept_runs_warning(series)
    return (
        f"The settings of {get_text_list(names, 'and')} were changed individually. If you end the"
        " schedule or skip the date of such a run, the run is deleted along with its settings."
        f" {_kept_runs_warning(series)}"
    )


def _overrides_warning(series: Series) -> str:
    names = get_text_list([f"“{one}”" for one in services.drafts_with_overrides(series)], "and")
    return f"The changes that you made separately to {names} were kept." if names else ""


@require_safe
@requires(Resource.STAFF)
def to_season(request: HttpRequest, pk: int) -> HttpResponse:
    return redirect(_series(pk).season_url)


@require_POST
@requires(Resource.MANAGE)
def end(request: HttpRequest, pk: int) -> HttpResponse:
    series = get_object_or_404(Series, pk=pk)
    with flash_result(request, "Schedule ended. No more runs will be played."):
        services.end(series=series)
        messages.warning(request, _kept_runs_warning(series))
    return redirect(series.season_url)


@require_safe
@requires(Resource.STANDINGS)
def calendar(request: HttpRequest) -> HttpResponse:
    course = course_of(request)
    subscriber = calendar_feed.subscriber(course, request.GET.get("key", ""))
    access = course_access(subscriber or request.user)[course.pk]
    if not access.is_visible:
        return private_course_page(request)
    team = access.team if subscriber else calendar_feed.team_from_token(request.GET.get("team", ""))
    content = calendar_feed.render_calendar(course, team)
    return HttpResponse(content, content_type="text/calendar; charset=utf-8")
