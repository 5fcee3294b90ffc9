"""Views for sending, answering and revoking team invitations."""

from __future__ import annotations

from django.contrib import messages
from django.http import Http404, HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_http_methods, require_POST

from tournament.classroom.teams import invitations
from tournament.core.background.work import WorkState
from tournament.core.errors import Refusal
from tournament.domain.agents import selectors
from tournament.domain.agents.models import Invitation, Team, TeamInvitationMail
from tournament.domain.permissions import Resource, require
from tournament.web.agents import offers
from tournament.web.agents.forms import InviteForm
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of, current_access
from tournament.web.common.flash_messages import flash_result

from .joining import offer_page
from .team import INVITATION_SESSION_KEY, session_invitation_id
from .team_tabs import members_page


@requires(Resource.ACCOUNT)
@require_POST
def send(request: SignedInRequest) -> HttpResponse:
    team = selectors.team_of(request.user, course_of(request))
    if team is None:
        return redirect("agents:my_team")
    form = InviteForm(request.POST)
    if form.is_valid():
        who = form.cleaned_data["who"]
        try:
            invitation = invitations.invite(team=team, by=request.user, who=who)
            _flash_delivery_status(request, invitation)
            return redirect("agents:members")
        except Refusal as refusal:
            form.add_error("who", str(refusal))
    return members_page(request, team, form, status=422)


@requires(Resource.TEAMS)
@require_POST
def invite_to_empty_team(request: SignedInRequest, slug: str) -> HttpResponse:
    """Let a staff member invite someone to a team that has no members left."""
    team = get_object_or_404(Team, slug=slug, memberships=None, is_baseline=False)
    form = InviteForm(request.POST)
    with flash_result(request):
        who = form.cleaned_data["who"] if form.is_valid() else ""
        _flash_delivery_status(request, invitations.invite(team=team, by=request.user, who=who))
    return redirect(team)


def _flash_delivery_status(request: HttpRequest, invitation: Invitation) -> None:
    failed = TeamInvitationMail.objects.filter(invitation=invitation, state=WorkState.FAILED)
    if invitation.invitee:
        sent = f"Invitation sent. {invitation.invitee} can accept it on the My team page."
        messages.success(request, sent)
    elif mail := failed.first():
        result = "may not have arrived" if mail.is_unconfirmed else "could not be sent"
        advice = f"Send them this link yourself: {invitation.link}"
        messages.warning(request, f"The email to {invitation.email} {result}. {advice}")
    else:
        messages.success(request, f"An invitation is on its way to {invitation.email}.")


@require_http_methods(["GET", "HEAD", "POST"])
def open_link(request: HttpRequest, token: str) -> HttpResponseBase:
    """Show the invitation that a link refers to, or process the answer on POST.

    Viewing the invitation does not require signing in.
    """
    invitation = invitations.from_token(token)
    if invitation is None:
        raise Http404
    if request.method == "POST":
        return _answer(request, invitation)
    offer = offers.from_invitation(token)
    if offer is None:
        context = {
            "title": "This invitation is no longer valid",
            "lead": "The invitation has already been answered, was revoked, or is more than two"
            " weeks old. Ask the team for a new one.",
            "team": invitation.team if current_access(request).is_visible else None,
        }
        return render(request, "agents/invalid_offer.html", context)
    # Store the invitation in the session, so that a visitor who signs up from another page still
    # sees it.
    request.session[INVITATION_SESSION_KEY] = invitation.pk
    return offer_page(request, offer)


@requires(Resource.ACCOUNT)
@require_POST
def answer(request: SignedInRequest, pk: int) -> HttpResponseBase:
    """Accept or decline an invitation that is listed on the user's *My team* page."""
    addressed_to_user = selectors.addressed_to(request.user, session_invitation_id(request))
    return _answer(request, get_object_or_404(Invitation, addressed_to_user, pk=pk))


@requires(Resource.ACCOUNT)
def _answer(request: SignedInRequest, invitation: Invitation) -> HttpResponse:
    try:
        if request.POST.get("answer") == "accept":
            team = invitations.accept(invitation=invitation, user=request.user)
            return offers.welcome(request, team)
        invitations.decline(invitation=invitation, user=request.user)
        messages.success(request, "Invitation declined.")
    except Refusal as refusal:
        messages.error(request, str(refusal))
    return redirect("agents:my_team")


@requires(Resource.ACCOUNT)
@require_POST
def revoke(request: HttpRequest, pk: int) -> HttpResponse:
    invitation = get_object_or_404(Invitation.objects.select_related("team"), pk=pk)
    require(request.user, Resource.UPLOAD, invitation.team)
    with flash_result(request):
        invitations.revoke(invitation=invitation)
        messages.success(request, "Invitation revoked.")
    return redirect("agents:members")
