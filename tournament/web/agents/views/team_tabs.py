"""Views for the tabs of *My team* after the first, and for its header."""

from __future__ import annotations

from typing import Any

from django.conf import settings
from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_safe

from tournament.classroom.teams import membership
from tournament.domain.agents import selectors
from tournament.domain.agents.models import Team
from tournament.domain.permissions import Resource
from tournament.results import forfeits
from tournament.results.agent_status import failing_ids
from tournament.web.agents.failures import from_forfeits
from tournament.web.agents.forms import InviteForm
from tournament.web.agents.member_lists import InvitationRow, teammate_rows
from tournament.web.agents.submission_details import submission_rows
from tournament.web.agents.team_header import TeamHeader, team_header
from tournament.web.agents.team_results import recent_pairings
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.standings import team_pairings
from tournament.web.statistics.team_statistics import team_cards

from .team import PAIRINGS_IN_RESULTS, SIGN_IN_REASON, comparable_versions, record_context

SUBMISSIONS_PER_PAGE = 20


@requires(Resource.ACCOUNT, SIGN_IN_REASON)
@require_safe
def submissions(request: SignedInRequest) -> HttpResponse:
    team = selectors.team_of(request.user, course_of(request))
    if team is None:
        return redirect("agents:my_team")
    context = _submissions_context(request, team_header(team))
    return render(request, "agents/submissions.html", context)


@requires(Resource.ACCOUNT)
@require_safe
def versions(request: SignedInRequest) -> HttpResponse:
    """Render the table of submissions that the *Submissions* tab polls for updates."""
    team = selectors.team_of(request.user, course_of(request))
    if team is None:
        return HttpResponse(status=404)
    return render(request, "agents/versions.html", _submissions_context(request, team_header(team)))


@requires(Resource.ACCOUNT)
@require_safe
def summary(request: SignedInRequest) -> HttpResponse:
    """Render the team's summary in the *My team* header, which pages poll during a check."""
    team = selectors.team_of(request.user, course_of(request))
    if team is None:
        return HttpResponse(status=404)
    return render(request, "agents/team_summary.html", {"header": team_header(team)})


@requires(Resource.ACCOUNT, SIGN_IN_REASON)
@require_safe
def results(request: SignedInRequest) -> HttpResponse:
    team = selectors.team_of(request.user, course_of(request))
    if team is None:
        return redirect("agents:my_team")
    header = team_header(team)
    record = record_context(team, header.lines, request.GET.get("page"))
    latest = next(iter(record["seasons"]), None)
    context = {
        "header": header,
        "team": team,
        "may_debug": True,
        "pairing_columns": team_pairings.SITE_COLUMNS,
        "recent": recent_pairings(team, PAIRINGS_IN_RESULTS),
        "latest": latest,
        "failures": from_forfeits(forfeits.in_tournament(latest), latest.entry) if latest else [],
        **record,
    }
    return render(request, "agents/results.html", context)


@requires(Resource.ACCOUNT, SIGN_IN_REASON)
@require_safe
def statistics(request: SignedInRequest) -> HttpResponse:
    team = selectors.team_of(request.user, course_of(request))
    if team is None:
        return redirect("agents:my_team")
    context = {"header": team_header(team), "team": team, "team_cards": team_cards(request, team)}
    return render(request, "agents/statistics.html", context)


@requires(Resource.ACCOUNT, SIGN_IN_REASON)
@require_safe
def members(request: SignedInRequest) -> HttpResponse:
    team = selectors.team_of(request.user, course_of(request))
    if team is None:
        return redirect("agents:my_team")
    return members_page(request, team, InviteForm())


def members_page(
    request: HttpRequest, team: Team, invite: InviteForm, status: int = 200
) -> HttpResponse:
    """Render the *Members* tab. The form `invite` may contain errors to display."""
    course, people = course_of(request), list(selectors.members(team))
    path = team.join_token and reverse("agents:join", args=[team.slug, team.join_token])
    invitations = selectors.open_invitations(team) if course.teams_are_open else []
    context = {
        "header": team_header(team),
        "team": team,
        "members": teammate_rows(people, request.user.pk, teams_are_open=course.teams_are_open),
        "max_members": course.max_team_size,
        "is_full": len(people) >= course.max_team_size,
        "is_free": course.teams_are_open,
        "closed": membership.closed_reason(course),
        "join_link": path and settings.SITE_URL + path,
        "invitations": [InvitationRow(invitation) for invitation in invitations],
        "invite": invite,
    }
    return render(request, "agents/my_members.html", context, status=status)


def _submissions_context(request: HttpRequest, header: TeamHeader) -> dict[str, Any]:
    page = Paginator(comparable_versions(header.team), SUBMISSIONS_PER_PAGE).get_page(
        request.GET.get("page")
    )
    is_late = any(one.is_overtime for one in header.deadlines)
    rows = submission_rows(request, page, header.active, may_choose=True, may_be_late=is_late)
    return {
        "header": header,
        "page": page,
        "versions": page,
        "submission_rows": rows,
        "failing": failing_ids(page),
    }
