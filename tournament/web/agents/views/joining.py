"""Views for opening, pasting and managing a team's join link."""

from __future__ import annotations

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_http_methods, require_POST

from tournament.classroom.teams import join_links, membership
from tournament.core.errors import Refusal
from tournament.domain.agents import selectors
from tournament.domain.agents.models import Team
from tournament.domain.permissions import Resource, may_see_members, require
from tournament.web.accounts.forms import SignInForm, SignUpForm
from tournament.web.agents import offers
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import current_access
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.platform_sign_in import platform_sign_in

from .team import no_team_page


def offer_page(request: HttpRequest, offer: offers.Offer) -> HttpResponse:
    """Render the page on which a visitor accepts an invitation or a join link.

    An anonymous visitor gets a form that signs them up or in and accepts the offer in one step.
    """
    user = request.user if request.user.is_authenticated else None
    members = selectors.members(offer.team).filter(user__is_placeholder=False)
    context = {
        "offer": offer,
        "members": members if may_see_members(request.user, offer.team) else [],
        "is_for_someone_else": offer.is_for_someone_else(user),
        "is_member": current_access(request).team == offer.team.pk,
        "obstacle": membership.join_obstacle(offer.team, user),
        "next": offer.path,
        "platform": platform_sign_in(request, offer.path, offer.team.course),
        "form": SignInForm(request, initial={"username": offer.sign_in_name})
        if offer.invitee
        else SignUpForm(initial={"email": offer.email}),
    }
    return render(request, "agents/offer.html", context)


@never_cache
@require_http_methods(["GET", "HEAD", "POST"])
def open_link(request: HttpRequest, slug: str, secret: str) -> HttpResponseBase:
    """Show the team that a join link opens, or join the team on POST."""
    offer = offers.from_join_link(slug, secret)
    if offer is None:
        context = {
            "title": "This join link is no longer valid",
            "lead": "The team has replaced the link or turned it off. Ask for the current one.",
        }
        return render(request, "agents/invalid_offer.html", context, status=404)
    return _join(request, offer) if request.method == "POST" else offer_page(request, offer)


@requires(Resource.ACCOUNT)
def _join(request: SignedInRequest, offer: offers.Offer) -> HttpResponse:
    try:
        return offers.welcome(request, offer.join(user=request.user))
    except Refusal as refusal:
        messages.error(request, str(refusal))
    return redirect("agents:my_team")


@requires(Resource.ACCOUNT)
@require_POST
def paste_link(request: SignedInRequest) -> HttpResponse:
    """Redirect to the confirmation page of the team's join link that the user pasted."""
    form = offers.PastedLinkForm(request.POST)
    if form.is_valid():
        return redirect(form.cleaned_data["link"].path)
    return no_team_page(request, link_form=form, status=422)


@require_POST
def reset_link(request: HttpRequest, slug: str) -> HttpResponse:
    team = _own_team(request, slug)
    with flash_result(request, "Your team has a new join link."):
        join_links.reset(team=team)
    return redirect("agents:members")


@require_POST
def turn_off_link(request: HttpRequest, slug: str) -> HttpResponse:
    join_links.turn_off(team=_own_team(request, slug))
    messages.success(request, "The join link is turned off.")
    return redirect("agents:members")


def _own_team(request: HttpRequest, slug: str) -> Team:
    team = get_object_or_404(Team, slug=slug)
    require(request.user, Resource.UPLOAD, team)
    return team
