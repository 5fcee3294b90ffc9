"""Views for managing a series of scheduled tournaments, and the course's calendar feed."""

from __future__ import annotations

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.utils.text import get_text_list
from django.views.decorators.http import require_http_methods, require_POST, require_safe

from tournament.classroom.series import calendar_feed, services
from tournament.classroom.series.models import Series
from tournament.classroom.series.schedule_text import describe_schedule
from tournament.domain.permissions import Resource, course_access
from tournament.domain.tournaments.deadlines import format_moment
from tournament.domain.tournaments.selectors import visible_tournaments
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.private_courses import private_course_page
from tournament.web.tournaments.views.manage import copied_settings

from .forms import SeriesForm

PER_PAGE = 10


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def edit(request: SignedInRequest, pk: int | None = None) -> HttpResponse:
    series = None if pk is None else get_object_or_404(Series, pk=pk)
    course = course_of(request)
    form = SeriesForm(
        request.POST or None, course=course, series=series, initial=copied_settings(request)
    )
    is_preview = "preview" in request.POST
    if is_preview:
        form.keep_only_schedule_errors()
    if is_preview or not form.is_valid():
        context = {
            "form": form,
            "series": series,
            "is_preview": is_preview,
            "kept": _removed_dates_warning(series) if series else "",
        }
        status = 400 if form.errors and not is_preview else 200
        return render(request, "series/form.html", context, status=status)
    about_dates = form.warnings_about_dates()
    with flash_result(request, "Series saved. Its tournaments will start automatically."):
        if series is None:
            series = services.create_series(course=course, **form.values())
        else:
            services.change(series=series, actor=request.user, **form.values())
            series.refresh_from_db()
        for warning in filter(
            None, [*about_dates, _kept_runs_warning(series), _overrides_warning(series)]
        ):
            messages.warning(request, warning)
    return redirect(series or "tournaments:list")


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
        f"These runs are kept even if you end the series or skip their dates: {'; '.join(runs)}."
        " Each has its own deadline, an extension or a grading scheme. To cancel one of them,"
        " open its page."
    )


def _removed_dates_warning(series: Series) -> str:
    """Return a warning about the effect of removing dates from a series of tournaments.

    The warning names two groups of draft tournaments, and is "" if both are empty:

    - Drafts that would be deleted although an instructor has edited their settings.
    - Drafts that would be kept because they have their own deadline, a deadline extension or a
      grading scheme.
    """
    kept = services.customised_drafts(series)
    names = [f"“{one}”" for one in services.drafts_with_overrides(series) if one not in kept]
    if not names:
        return _kept_runs_warning(series)
    return (
        f"The settings of {get_text_list(names, 'and')} were changed individually. If you end the"
        " series or skip the date of such a run, the run is deleted along with its settings."
        f" {_kept_runs_warning(series)}"
    )


def _overrides_warning(series: Series) -> str:
    names = get_text_list([f"“{one}”" for one in services.drafts_with_overrides(series)], "and")
    return f"The changes that you made separately to {names} were kept." if names else ""


@require_safe
@requires(Resource.MANAGE)
def detail(request: HttpRequest, pk: int) -> HttpResponse:
    series = get_object_or_404(Series.objects.select_related("course"), pk=pk)
    nights = visible_tournaments(drafts=True, course=series.course).filter(series=series)
    days = series.days_from(series.next_at)
    context = {
        "series": series,
        "rule": describe_schedule(series),
        "page": Paginator(nights.order_by("-night"), PER_PAGE).get_page(request.GET.get("page")),
        "moments": [series.moment(day) for day in days[:PER_PAGE]],
        "left": len(days),
        "kept": _removed_dates_warning(series),
    }
    return render(request, "series/detail.html", context)


@require_POST
@requires(Resource.MANAGE)
def end(request: HttpRequest, pk: int) -> HttpResponse:
    series = get_object_or_404(Series, pk=pk)
    with flash_result(request, "Series ended. No more tournaments will be scheduled."):
        services.end(series=series)
        messages.warning(request, _kept_runs_warning(series))
    return redirect(series)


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
