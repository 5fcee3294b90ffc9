"""Invitations into a team: sent to a user name, or as a link to an e-mail address.

The email that invites somebody to join a team.
"""

from __future__ import annotations

from datetime import timedelta

from django.core.exceptions import ValidationError
from django.core.mail import EmailMessage
from django.core.validators import validate_email
from django.db import transaction
from django.template.loader import render_to_string
from django.utils import timezone

from tournament.core.background.mail import send_now
from tournament.core.database.transactions import atomically
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.accounts.names import clean_email
from tournament.domain.agents.models import (
    INVITATION_LIFE,
    Invitation,
    Membership,
    Team,
    TeamInvitationMail,
)
from tournament.domain.agents.selectors import lock_team
from tournament.domain.agents.states import INVITATION_TRANSITIONS, InvitationState
from tournament.domain.courses.models import Course

from . import membership

KIND = "team-invitations"


def send_invitation(invitation: Invitation) -> None:
    """Queue the email, and try to send it as soon as the transaction commits."""
    if invitation.address:
        mail = TeamInvitationMail.objects.create(invitation=invitation)
        transaction.on_commit(lambda: send_now(KIND, mail), robust=True)


def compose(mail: TeamInvitationMail) -> EmailMessage | None:
    invitation = Invitation.objects.filter(pk=mail.invitation_id).first()
    if invitation is None or not invitation.is_open or not invitation.address:
        return None
    text = render_to_string("agents/invitation_mail.txt", {"invitation": invitation})
    subject = f"Join {invitation.team} in the Pacman tournament"
    return EmailMessage(subject, text, to=[invitation.address])


MAX_OPEN = 10
MAX_PER_DAY = 30
CLOSED = (
    "This invitation is no longer valid. It has expired, or it was revoked or already answered."
    " Ask the team for a new one."
)


@transaction.atomic
def invite(*, team: Team, by: User, who: str) -> Invitation:
    """Invites a user name or an e-mail address; mail goes out after the commit. Raises Refusal."""
    membership.lock_for_students(team.course_id)
    team = lock_team(team.pk)
    _check_room(team)
    who = who.strip().lower()
    invitation = _to_address(team, who) if "@" in who else _to_person(team, who)
    invitation.invited_by = by
    invitation.expires_at = timezone.now() + INVITATION_LIFE
    invitation.save()
    send_invitation(invitation)
    return invitation


def accept(*, invitation: Invitation, user: User) -> Team:
    """Joins the team; raises Refusal."""

    def join() -> Team:
        team = _open(invitation, user).team
        membership.join(team=team, user=user)
        _move(_open(invitation, user), InvitationState.ACCEPTED)  # still, now that we hold the team
        return team

    return atomically(join)  # it meets the master and hosts, and is run again


@transaction.atomic
def decline(*, invitation: Invitation, user: User) -> None:
    """Says no; raises Refusal."""
    lock_team(invitation.team_id)
    _move(_open(invitation, user), InvitationState.DECLINED)


@transaction.atomic
def revoke(*, invitation: Invitation) -> None:
    """Takes an open invitation back; raises Refusal. The caller has checked who asks."""
    lock_team(invitation.team_id)
    _move(Invitation.objects.get(pk=invitation.pk), InvitationState.REVOKED)


def from_token(token: str) -> Invitation | None:
    """The invitation that a link means, if the link is one of ours."""
    found = Invitation.objects.filter(pk=Invitation.of_link(token))
    return found.select_related("team", "invited_by", "invitee").first()


def words(invitation: Invitation) -> str:
    """Who invites, into what."""
    team = invitation.team
    into = f"{team} in {team.course}" if Course.objects.count() > 1 else team
    if invitation.invited_by_id is None:
        return f"You have been invited to join {into}."
    if invitation.invited_by_id == invitation.invitee_id:
        return f"You can rejoin {into}."
    return f"{invitation.invited_by} invited you to join {into}."


def _check_room(team: Team) -> None:
    open_ones = Invitation.objects.filter(
        team=team, state=InvitationState.OPEN, expires_at__gt=timezone.now()
    ).count()
    if team.memberships.count() >= membership.MAX_MEMBERS:
        raise Refusal(f"Your team is full. A team can have up to {membership.MAX_MEMBERS} members.")
    if open_ones >= MAX_OPEN:
        raise Refusal(f"Your team already has {MAX_OPEN} pending invitations. Revoke one first.")
    today = timezone.now() - timedelta(days=1)
    if Invitation.objects.filter(team=team, created_at__gt=today).count() >= MAX_PER_DAY:
        raise Refusal(
            f"Your team can send up to {MAX_PER_DAY} invitations a day. Try again tomorrow."
        )


def _to_person(team: Team, name: str) -> Invitation:
    person = User.objects.filter(username=name, is_active=True).first()
    if person is None:
        raise Refusal(
            f"There is no account with the username {name[:40]}."
            " Check the spelling, or invite them by email address."
        )
    if Membership.objects.filter(team=team, user=person).exists():
        raise Refusal(f"{person} is already in your team.")
    _refuse_second(team, invitee=person)
    return Invitation(team=team, invitee=person)


def _to_address(team: Team, address: str) -> Invitation:
    address = clean_email(address)
    try:
        validate_email(address)
    except ValidationError as error:
        raise Refusal("Enter a valid username or email address.") from error
    # Bound to the link, not to an account: whether the address has one here stays unsaid.
    _refuse_second(team, email=address)
    return Invitation(team=team, email=address)


def _refuse_second(team: Team, **to: object) -> None:
    for earlier in Invitation.objects.filter(team=team, state=InvitationState.OPEN, **to):
        if earlier.is_open:
            raise Refusal("This person has already been invited to the team.")


def _open(invitation: Invitation, user: User) -> Invitation:
    fresh = Invitation.objects.get(pk=invitation.pk)
    if not fresh.is_open or fresh.invitee_id not in (None, user.pk):
        raise Refusal(CLOSED)
    return fresh


def _move(invitation: Invitation, state: InvitationState) -> None:
    if state not in INVITATION_TRANSITIONS[invitation.state]:
        raise Refusal(CLOSED)
    invitation.state = state
    invitation.answered_at = timezone.now()
    invitation.save(update_fields=["state", "answered_at"])
