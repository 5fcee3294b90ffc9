"""Staff views that rename and merge teams, add members, choose leads and form random teams."""

from __future__ import annotations

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.views.decorators.http import require_POST

from tournament.classroom.teams import assignment, membership, ranking
from tournament.core.errors import Refusal
from tournament.core.plurals import counted
from tournament.domain.agents.models import Membership, Team
from tournament.domain.permissions import Resource
from tournament.web.agents.forms import MemberForm, MergeForm, RandomTeamsForm, TeamForm
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import flash_result, validated_data

_RANKING_MESSAGES = {
    "all": "The team is ranked, and plays the tournaments that it missed.",
    "ranked": "The team is ranked in tournaments that start from now on.",
    "unranked": "The team is not ranked in tournaments that start from now on. To take it out of an"
    " earlier tournament, withdraw it there.",
}


@require_POST
@requires(Resource.TEAMS)
def add_member(request: SignedInRequest, slug: str) -> HttpResponse:
    team = get_object_or_404(Team, slug=slug, is_baseline=False)
    with flash_result(request, "Member added."):
        person = validated_data(MemberForm(request.POST, team=team))["person"]
        assignment.move(course=team.course, user=person.user, to=team, by=request.user)
    return redirect(team)


@require_POST
@requires(Resource.TEAMS)
def rename(request: SignedInRequest, slug: str) -> HttpResponse:
    team = get_object_or_404(Team, slug=slug)
    with flash_result(request, "Team renamed. Its URL, replays and GIFs change too."):
        membership.rename(team=team, by=request.user, **validated_data(TeamForm(request.POST)))
    return redirect(team)


@require_POST
@requires(Resource.TEAMS)
def merge(request: SignedInRequest, slug: str) -> HttpResponse:
    team = get_object_or_404(Team, slug=slug, is_baseline=False)
    with flash_result(request, f"The members of {team} have been moved to this team."):
        into = validated_data(MergeForm(request.POST, team=team))["into"]
        assignment.merge(team=team, into=into, by=request.user)
        team = into
    return redirect(team)


@require_POST
@requires(Resource.MANAGE)
def choose_ranking(request: SignedInRequest, slug: str) -> HttpResponse:
    team = get_object_or_404(Team, slug=slug, is_baseline=False)
    choice = request.POST.get("choice", "")
    with flash_result(request, _RANKING_MESSAGES.get(choice, "")):
        if choice not in _RANKING_MESSAGES:
            raise Refusal("Choose whether to rank the team.")
        ranking.set_ranking(team=team, ranks=choice != "unranked", by=request.user)
        if choice == "all":
            ranking.play_missed(team=team, by=request.user)
    return redirect(team)


@require_POST
@requires(Resource.TEAMS)
def make_lead(request: SignedInRequest, pk: int) -> HttpResponse:
    member = get_object_or_404(Membership, pk=pk, user__is_placeholder=False)
    with flash_result(request, f"{member.user} is now the team lead."):
        assignment.make_lead(member=member, by=request.user)
    return redirect(member.team)


@require_POST
@requires(Resource.TEAMS)
def assign_randomly(request: SignedInRequest) -> HttpResponse:
    with flash_result(request):
        count = len(
            assignment.assign_randomly(
                course=course_of(request),
                by=request.user,
                **validated_data(RandomTeamsForm(request.POST)),
            )
        )
        messages.success(
            request, f"Students were randomly assigned to {counted(count, 'new team')}."
        )
    return redirect("agents:instructor")
