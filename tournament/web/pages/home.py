"""Views for the home page and the favicon."""

from __future__ import annotations

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.templatetags.static import static
from django.urls import reverse
from django.views.decorators.http import require_safe

from tournament.domain.permissions import Resource
from tournament.domain.tournaments.labels import uses_volunteers
from tournament.domain.tournaments.team_deadlines import open_deadlines
from tournament.results.ratings.leaderboard import leaderboard
from tournament.results.replays.front_page_gif import latest_gif
from tournament.web.common.access import may
from tournament.web.common.current_course import course_of, current_access
from tournament.web.standings.podium import leaderboard_podium
from tournament.web.volunteers.queries.public_stats import online_capacity

MAX_UPCOMING = 3


@require_safe
def home(request: HttpRequest) -> HttpResponse:
    """Render the front page, or redirect staff who have no team to their dashboard."""
    course, team = course_of(request), current_access(request).team
    if may(request, Resource.STAFF) and team is None:
        return redirect("agents:instructor")
    context = {
        "podium": leaderboard_podium(leaderboard(course=course)),
        "gif": latest_gif(course),
        # A team may have extra time, so its deadlines are on My team.
        "coming": [] if team else open_deadlines(course, None)[:MAX_UPCOMING],
        "helpers": online_capacity() if uses_volunteers() else None,
        "scheduler_url": f"{settings.SITE_URL}{reverse('boinc:scheduler')}",
    }
    return render(request, "home.html", context)


@require_safe
def favicon(request: HttpRequest) -> HttpResponse:
    """Redirect to the logo. Browsers request this URL when they show a bare file, such as a GIF."""
    return redirect(static("img/mark.svg"))
