"""Offers to join a team: one interface for personal invitations and for join links."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from urllib.parse import urlsplit

from django import forms
from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import Resolver404, resolve, reverse

from tournament.classroom.teams import invitations, join_links
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Invitation, Team
from tournament.domain.permissions import course_access
from tournament.web.common.current_course import split_course_prefix, urlconf_of


@dataclass(frozen=True)
class Offer:
    """A valid invitation or join link.

    `path` is the page that presents the offer. `join(user=...)` accepts the offer or raises
    Refusal. `invitation` is None for a join link.
    """

    team: Team
    text: str
    path: str
    join: Callable[..., Team]
    invitation: Invitation | None = None

    @property
    def email(self) -> str:
        """The email address that the offer was sent to, unless it was sent to an account."""
        return self.invitation.email if self.invitation else ""

    @property
    def invitee(self) -> User | None:
        """The only user who can accept the offer, or None if anyone with the link can."""
        return self.invitation.invitee if self.invitation else None

    @property
    def sign_in_name(self) -> str:
        return self.invitee.username if self.invitee else self.email

    def is_for_someone_else(self, user: User | None) -> bool:
        """Return True if `user` is signed in, but not with the account that was invited."""
        return user is not None and self.invitee not in (None, user)


def from_invitation(token: str) -> Offer | None:
    invitation = invitations.from_token(token)
    if invitation is None or not invitation.is_open:
        return None
    return Offer(
        invitation.team,
        invitations.invitation_text(invitation),
        reverse("agents:invitation", args=[token]),
        partial(invitations.accept, invitation=invitation),
        invitation,
    )


def from_join_link(slug: str, secret: str) -> Offer | None:
    team = join_links.find_team(slug, secret)
    if team is None:
        return None
    return Offer(
        team,
        invitations.invitation_text(Invitation(team=team)),
        reverse("agents:join", args=[slug, secret]),
        partial(join_links.join, slug=slug, token=secret),
    )


def offer_at(url: str) -> Offer | None:
    """Return the offer behind an invitation or join link, or None. Only the URL's path is read."""
    try:
        path = split_course_prefix(urlsplit(url).path)[1]
        found = resolve(f"{path.rstrip('/')}/")
    except Resolver404, ValueError:
        return None
    if found.view_name == "agents:invitation":
        return from_invitation(**found.kwargs)
    return from_join_link(**found.kwargs) if found.view_name == "agents:join" else None


def welcome(request: HttpRequest, team: Team) -> HttpResponse:
    """Redirect a new member to *My team* in the team's course."""
    messages.success(request, f"Welcome to {team}.")
    urlconf = urlconf_of(team.course.slug) if len(course_access(request.user)) > 1 else None
    return redirect(reverse("agents:my_team", urlconf))


class PastedLinkForm(forms.Form):
    """A form that turns a pasted join link or invitation link into an `Offer`."""

    link = forms.CharField(
        label="Join link",
        max_length=500,
        help_text="A team member can copy it from the Members tab of My team.",
        widget=forms.TextInput(attrs={"inputmode": "url", "autocomplete": "off"}),
    )

    def clean_link(self) -> Offer:
        offer = offer_at(self.cleaned_data["link"])
        if offer is None:
            raise forms.ValidationError(
                "This link is incomplete or no longer valid. Ask a team member for the current one."
            )
        return offer
