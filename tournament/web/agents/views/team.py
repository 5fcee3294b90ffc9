"""Views for the *Overview* tab of *My team*, team membership and a team's public page."""

from __future__ import annotations

from typing import Any

from django.contrib import messages
from django.core.exceptions import ValidationError
from django.core.paginator import Paginator
from django.db.models import OuterRef, QuerySet, Subquery
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_http_methods, require_POST, require_safe

from tournament.classroom.grades.gradebook.student import report_for
from tournament.classroom.grades.results.late_penalties import Statements, UploadOffer
from tournament.classroom.teams import membership
from tournament.core.errors import Refusal
from tournament.domain.agents import selectors
from tournament.domain.agents.enrolled_people import may_be_invited
from tournament.domain.agents.models import Agent, Membership, Team
from tournament.domain.agents.states import AgentState
from tournament.domain.courses.enrolment import ARCHIVED, exclusion_reason
from tournament.domain.permissions import Resource, allowed, may_see_members, require
from tournament.domain.tournaments.team_deadlines import (
    TeamDeadline,
    deadlines_for,
    late_submission,
)
from tournament.pipeline.submissions import activation
from tournament.results.agent_status import failing_ids
from tournament.results.ratings.leaderboard import LeaderboardLine, leaderboard, line_of
from tournament.results.ratings.selectors import latest_versions
from tournament.results.standings.selectors import entries_of, head_to_head, history
from tournament.web.agents.check_progress import queue_position, steps_of
from tournament.web.agents.deadlines_card import DeadlinesCard
from tournament.web.agents.failures import open_failures
from tournament.web.agents.forms import (
    InviteForm,
    MemberForm,
    MergeForm,
    TeamForm,
    UploadForm,
    blank_upload_form,
)
from tournament.web.agents.losses_card import losses_card
from tournament.web.agents.member_lists import MemberList
from tournament.web.agents.offers import PastedLinkForm
from tournament.web.agents.ranking_card import RankingCard
from tournament.web.agents.recent_losses import recent_losses
from tournament.web.agents.status_cards import ActiveCard, NewestCard
from tournament.web.agents.submission_details import submission_rows
from tournament.web.agents.team_header import TeamHeader, awaits_results
from tournament.web.agents.team_results import match_counts, recent_pairings
from tournament.web.agents.trial_progress import trial_progress
from tournament.web.common.access import SignedInRequest, may, requires
from tournament.web.common.current_course import course_of, current_access
from tournament.web.common.flash_messages import flash_result
from tournament.web.standings import rating_plots
from tournament.web.statistics.team_statistics import team_cards

SIGN_IN_REASON = "You need an account to create or join a team, submit agents and see your results."
ACTIVATION_NOTE = "The next submission that passes its check will become active instead."
INVITATION_SESSION_KEY = "invitation"
PAIRINGS_IN_OVERVIEW = 3
PAIRINGS_IN_RESULTS = 10
TOURNAMENTS_PER_PAGE = 20


@requires(Resource.ACCOUNT, SIGN_IN_REASON)
@require_safe
def my_team(request: SignedInRequest) -> HttpResponse:
    team = selectors.team_of(request.user, course_of(request))
    if team is None:
        return no_team_page(request)
    return team_page(request, team, blank_upload_form(request.user, team))


def session_invitation_id(request: HttpRequest) -> int | None:
    """Return the primary key of the team invitation whose link was opened in this
    session, if any.
    """
    pk: int | None = request.session.get(INVITATION_SESSION_KEY)
    return pk


def no_team_page(
    request: SignedInRequest,
    form: TeamForm | None = None,
    link_form: PastedLinkForm | None = None,
    status: int = 200,
) -> HttpResponse:
    course = course_of(request)
    excluded = "" if current_access(request).role else exclusion_reason(course, request.user)
    closed = ARCHIVED.format(course) if course.archived_at else excluded
    context = {
        "form": form or TeamForm(),
        "link_form": link_form or PastedLinkForm(),
        "invitations": selectors.invitations_for(
            request.user, session_invitation_id(request), course=course
        ),
        "may_be_invited": may_be_invited(request.user, course),
        "may_enrol": not closed and not current_access(request).role,
        "has_grades": bool(report_for(request.user.pk, course).items),
        "closed": closed or membership.closed_reason(course),
    }
    return render(request, "agents/no_team.html", context, status=status)


def team_page(
    request: HttpRequest, team: Team, upload: UploadForm, status: int = 200
) -> HttpResponse:
    """Render the *Overview* tab for a member. The form `upload` may contain errors to display."""
    latest = next(iter(history(entries_of(team)[:1])), None)
    status_of_team = status_context(team, leaderboard(course=team.course_id))
    pairings = recent_pairings(team, PAIRINGS_IN_RESULTS) if latest else []
    context = {
        **status_of_team,
        "losses_card": losses_card(recent_losses(status_of_team["playing"], pairings)),
        "latest": latest,
        "matches": match_counts(latest.entry) if latest else None,
        "recent": pairings[:PAIRINGS_IN_OVERVIEW],
        "upload": upload,
        "late_offers": upload_offers(request, status_of_team["statements"]),
    }
    return render(request, "agents/my_team.html", context, status=status)


def record_context(
    team: Team, lines: list[LeaderboardLine], page: str | None = None
) -> dict[str, Any]:
    """Return the template context for a team's rating, tournaments and opponents.

    `lines` is the course's leaderboard. `page` selects a page of the tournament list.
    """
    found = Paginator(entries_of(team), TOURNAMENTS_PER_PAGE).get_page(page)
    rated = [line.rating for line in lines if line.rating]
    own = next((one for one in rated if one.pk == team.pk), None)
    baselines = [one for one in rated if one.team.is_baseline and one.pk != team.pk]
    return {
        "page": found,
        "seasons": history(found.object_list),
        "line": line_of(team, lines),
        "rating": own,
        "history": own and rating_plots.history(latest_versions(team), baselines),
        "opponents": head_to_head(team),
    }


def comparable_versions(team: Team) -> QuerySet[Agent]:
    """Return the team's submissions, each with the primary key of its predecessor as `previous`."""
    earlier = Agent.objects.filter(team=team, version__lt=OuterRef("version")).order_by("-version")
    return selectors.versions(team).annotate(previous=Subquery(earlier.values("pk")[:1]))


def status_context(team: Team, lines: list[LeaderboardLine]) -> dict[str, Any]:
    """Return the template context for `agents/status.html` and the header of *My team*.

    `lines` is the whole leaderboard.
    """
    latest, playing = selectors.latest_agent(team), selectors.playing_agent(team)
    if playing and playing == latest:
        playing = latest  # already has its trial matches loaded
    was_chosen = playing is not None and playing.chosen == playing.pk
    passed_over = selectors.latest_ready_agent(team) if was_chosen else None
    is_inactive = latest != playing
    deadlines = deadlines_for(team, latest)
    statements = Statements(team, [one.offer for one in deadlines if one.offer])
    upcoming = [one for one in deadlines if one.is_open]
    offers = statements.for_activation(passed_over) if passed_over else []
    newest_card = NewestCard(latest, playing, passed_over, offers) if latest else None
    return {
        "team": team,
        "header": TeamHeader(team, lines, playing, upcoming, awaits_results(team, playing)),
        "agent": latest,
        "steps": steps_of(latest.check_row) if latest else [],
        "queued": queue_position(latest.check_row) if latest else None,
        "playing": playing,
        "passed_over": passed_over,
        "failures": open_failures(latest, playing),
        "failing": failing_ids(filter(None, (latest, playing))),
        "newest_card": newest_card if is_inactive else None,
        "active_card": ActiveCard(playing, trial_progress(playing)) if playing else None,
        "deadlines_card": _deadlines_card(deadlines, latest, statements) if deadlines else None,
        "statements": statements,
    }


def _deadlines_card(
    deadlines: list[TeamDeadline], latest: Agent | None, statements: Statements
) -> DeadlinesCard:
    shown = [latest] if latest else []
    if latest:
        offers = statements.offers
        chosen = {one.playing.version for one in offers if one.playing.version != one.kept.version}
        if offers and latest.state != AgentState.READY:  # The last accepted code can still enter.
            accepted = selectors.latest_ready_agent(latest.team)
            chosen |= {accepted.version} if accepted else set()
        shown[:0] = latest.team.agents.filter(version__in=chosen - {latest.version})
    penalties = [(agent, statements.about(agent)) for agent in shown]
    return DeadlinesCard(deadlines, latest, late_submission(deadlines, latest), penalties)


@requires(Resource.ACCOUNT)
@require_safe
def status(request: SignedInRequest) -> HttpResponse:
    team = selectors.team_of(request.user, course_of(request))
    if team is None:
        return HttpResponse(status=404)
    return render(
        request, "agents/status.html", status_context(team, leaderboard(course=team.course_id))
    )


def upload_offers(request: HttpRequest, statements: Statements) -> list[UploadOffer]:
    """Return the upload form's checkboxes for late entries, ticked as they were in the POST."""
    return [
        one._replace(is_ticked=one.slug in request.POST.getlist(one.field))
        for one in statements.for_upload()
    ]


def late_boxes(request: HttpRequest) -> dict[str, Any]:
    """Return the tournament slugs in the POST fields `late` and `keep`, as keyword arguments."""
    return {name: request.POST.getlist(name) for name in ("late", "keep")}


@require_POST
def activate(request: SignedInRequest, pk: int) -> HttpResponse:
    """Make a submission the team's active submission, which plays in future tournaments."""
    agent = get_object_or_404(Agent.objects.select_related("team"), pk=pk)
    require(request.user, Resource.UPLOAD, agent.team)
    with flash_result(request):
        activation.choose(agent=agent, user=request.user, **late_boxes(request))
        effects = " ".join(one.message for one in Statements.of(agent.team).about(agent))
        messages.success(
            request, f"v{agent.version} is now your active submission. {effects or ACTIVATION_NOTE}"
        )
    return redirect("agents:submissions" if "from_list" in request.POST else "agents:my_team")


@requires(Resource.ACCOUNT)
@require_POST
def create(request: SignedInRequest) -> HttpResponse:
    form = TeamForm(request.POST)
    if form.is_valid():
        try:
            membership.create_team(
                user=request.user, name=form.cleaned_data["name"], course=course_of(request)
            )
            return redirect("agents:my_team")
        except (Refusal, ValidationError) as error:
            form.add_error("name", str(error))
    return no_team_page(request, form, status=422)


@requires(Resource.ACCOUNT)
@require_POST
def leave(request: SignedInRequest) -> HttpResponse:
    with flash_result(request):
        team = membership.leave(user=request.user, course=course_of(request))
        rejoin_note = "" if team.memberships.exists() else " You can rejoin it within a year."
        messages.success(request, f"You have left {team}.{rejoin_note}")
    return redirect("agents:my_team")


@requires(Resource.ACCOUNT)
@require_POST
def remove(request: SignedInRequest, pk: int) -> HttpResponse:
    member = get_object_or_404(Membership.objects.select_related("team", "user"), pk=pk)
    if not may(request, Resource.TEAMS):
        require(request.user, Resource.UPLOAD, member.team)
    with flash_result(request):
        membership.remove(member=member, by=request.user)
        messages.success(request, f"{member.user} has been removed from {member.team}.")
    is_own_team = current_access(request).team == member.team_id
    return redirect("agents:members") if is_own_team else redirect(member.team)


@require_http_methods(["GET", "HEAD"])
def team(request: HttpRequest, slug: str) -> HttpResponse:
    """Render a team's public page. Only its members and the staff see its submissions."""
    team = get_object_or_404(Team, slug=slug)
    require(request.user, Resource.STANDINGS)
    is_member_or_staff = allowed(request.user, Resource.LOGS, team)
    versions = comparable_versions(team) if is_member_or_staff else None
    lines, playing = leaderboard(course=team.course_id), selectors.playing_agent(team)
    may_choose = allowed(request.user, Resource.UPLOAD, team)
    context = {
        "header": TeamHeader(team, lines, playing, is_public=not is_member_or_staff),
        "team": team,
        "members": MemberList(
            selectors.members(team),
            shows_names=may_see_members(request.user, team),
            is_for_staff=may(request, Resource.STAFF),
        ),
        "ranking": None if team.is_baseline else RankingCard(team),
        "versions": versions,
        "submission_rows": submission_rows(request, versions or [], playing, may_choose=may_choose),
        "may_debug": is_member_or_staff,
        "failing": failing_ids(versions or []),
        "give": InviteForm(),
        "rename": TeamForm(initial={"name": team.name}),
        "merge": MergeForm(team=team),
        "add": MemberForm(team=team),
        "team_cards": team_cards(request, team),
        **record_context(team, lines, request.GET.get("page")),
    }
    return render(request, "agents/team.html", context)
