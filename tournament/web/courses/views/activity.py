"""The page that shows a course's activity log."""

from __future__ import annotations

from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.views.decorators.http import require_safe

from tournament.domain.permissions import Resource
from tournament.web.common.access import requires
from tournament.web.common.current_course import course_of

PER_PAGE = 50


@require_safe
@requires(Resource.STAFF)
def index(request: HttpRequest) -> HttpResponse:
    events = course_of(request).events.select_related("actor", "agent__team")
    page = Paginator(events, PER_PAGE).get_page(request.GET.get("page"))
    return render(request, "courses/activity.html", {"page": page})
