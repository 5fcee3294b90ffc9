"""Views for the home page and the favicon."""

from __future__ import annotations

from typing import Any

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.templatetags.static import static
from django.urls import reverse
from django.views.decorators.http import require_safe

from tournament.domain.agents import selectors as agents
from tournament.domain.permissions import Resource
from tournament.domain.tournaments import selectors as tournaments
from tournament.domain.tournaments.labels import uses_volunteers
from tournament.domain.tournaments.states import TournamentState
from tournament.domain.tournaments.team_deadlines import open_deadlines
from tournament.results.notices.selectors import unread, unread_besides_results
from tournament.results.ratings.leaderboard import leaderboard
from tournament.results.replays.front_page_gif import latest_gif
from tournament.results.standings.selectors import entries_of, history
from tournament.web.agents.views.team import outcome_context, session_invitation_id, status_context
from tournament.web.common.access import may
from tournament.web.common.current_course import course_of, current_access
from tournament.web.standings.leaderboard_table import leaderboard_table
from tournament.web.volunteers.queries.public_stats import online_capacity

MAX_TOP_TEAMS = 10
MAX_UPCOMING = 3


@require_safe
def home(request: HttpRequest) -> HttpResponse:
    """Render an introduction for anonymous visitors, or a summary for signed-in users."""
    if may(request, Resource.STAFF) and current_access(request).team is None:
        return redirect("agents:instructor")
    course = course_of(request)
    lines = leaderboard(course=course)
    context: dict[str, Any] = {
        "top": leaderboard_table([line for line in lines if line.rank][:MAX_TOP_TEAMS]),
        "gif": latest_gif(course),
        "running": tournaments.visible_tournaments(drafts=False, course=course).filter(
            state=TournamentState.RUNNING
        )[:5],
        "coming": open_deadlines(course, None)[:MAX_UPCOMING],
        "helpers": online_capacity() if uses_volunteers() else None,
    }
    if not request.user.is_authenticated:
        context["scheduler_url"] = f"{settings.SITE_URL}{reverse('boinc:scheduler')}"
        return render(request, "home.html", context)
    team = agents.team_of(request.user, course)
    if team is not None:
        del context["coming"]  # the team's status panel lists these deadlines
        seasons = history(entries_of(team)[:1])
        context |= {**status_context(team, lines), **outcome_context(seasons)}
        shown = seasons[0].entry if seasons else None
        context["notices"] = unread_besides_results(request.user.pk, course, shown)
    else:
        context["notices"] = unread(request.user.pk, course)
        context["invitations"] = agents.invitations_for(
            request.user, session_invitation_id(request), course=course
        )
    return render(request, "home_signed_in.html", context)


@require_safe
def favicon(request: HttpRequest) -> HttpResponse:
    """Redirect a request for the favicon to the site's logo.

    Browsers request the default favicon URL when they show a file, such as a GIF, that has no HTML
    to name an icon.
    """
    return redirect(static("img/mark.svg"))
