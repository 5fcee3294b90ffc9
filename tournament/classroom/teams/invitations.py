"""Invitations to join a team, and the emails that deliver them.

An invitation is addressed either to a username or, as a link, to an email address.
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
    """Queue the invitation email, and try to send it as soon as the transaction commits."""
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
NO_LONGER_VALID = (
    "This invitation is no longer valid. It has expired, or it was revoked or already answered."
    " Ask the team for a new one."
)


@transaction.atomic
def invite(*, team: Team, by: User, who: str) -> Invitation:
    """Invite someone to the team by username or email address. The email is sent after commit.

    Raises Refusal if the team is full, has reached an invitation limit, or cannot invite them.
    """
    course = membership.lock_for_students(team.course_id)
    team = lock_team(team.pk)
    _check_can_invite(team, course)
    who = who.strip().lower()
    invitation = _for_email(team, who) if "@" in who else _for_username(team, who)
    invitation.invited_by = by
    invitation.expires_at = timezone.now() + INVITATION_LIFE
    invitation.save()
    send_invitation(invitation)
    return invitation


def accept(*, invitation: Invitation, user: User) -> Team:
    """Accept an invitation, add the user to its team, and return the team.

    Raises Refusal if the invitation is no longer valid or the user cannot join.
    """

    def join() -> Team:
        team = _reload_if_open(invitation, user).team
        membership.join(team=team, user=user)
        # Check again that the invitation is open, because the team is only now locked.
        _set_state(_reload_if_open(invitation, user), InvitationState.ACCEPTED)
        return team

    return atomically(join)  # retried after lock conflicts with the master or hosts


@transaction.atomic
def decline(*, invitation: Invitation, user: User) -> None:
    """Decline an invitation. Raises Refusal if it is no longer valid."""
    lock_team(invitation.team_id)
    _set_state(_reload_if_open(invitation, user), InvitationState.DECLINED)


@transaction.atomic
def revoke(*, invitation: Invitation) -> None:
    """Revoke an open invitation. Raises Refusal if it was already answered or revoked.

    The caller must check that the user is allowed to revoke it.
    """
    lock_team(invitation.team_id)
    _set_state(Invitation.objects.get(pk=invitation.pk), InvitationState.REVOKED)


def from_token(token: str) -> Invitation | None:
    """Return the invitation for a link's signed token, or None if the token is invalid."""
    found = Invitation.objects.filter(pk=Invitation.of_link(token))
    return found.select_related("team", "invited_by", "invitee").first()


def invitation_text(invitation: Invitation) -> str:
    team = invitation.team
    into = f"{team} in {team.course}" if Course.objects.count() > 1 else team
    if invitation.invited_by_id is None:
        return f"You have been invited to join {into}."
    if invitation.invited_by_id == invitation.invitee_id:
        return f"You can rejoin {into}."
    return f"{invitation.invited_by} invited you to join {into}."


def _check_can_invite(team: Team, course: Course) -> None:
    open_ones = Invitation.objects.filter(
        team=team, state=InvitationState.OPEN, expires_at__gt=timezone.now()
    ).count()
    if team.memberships.count() >= course.max_team_size:
        raise Refusal(f"Your team is full. {membership.size_limit_text(course)}")
    if open_ones >= MAX_OPEN:
        raise Refusal(f"Your team already has {MAX_OPEN} pending invitations. Revoke one first.")
    today = timezone.now() - timedelta(days=1)
    if Invitation.objects.filter(team=team, created_at__gt=today).count() >= MAX_PER_DAY:
        raise Refusal(
            f"Your team can send up to {MAX_PER_DAY} invitations a day. Try again tomorrow."
        )


def _for_username(team: Team, name: str) -> Invitation:
    person = User.objects.filter(username=name, is_active=True).first()
    if person is None:
        raise Refusal(
            f"There is no account with the username {name[:40]}."
            " Check the spelling, or invite them by email address."
        )
    if Membership.objects.filter(team=team, user=person).exists():
        raise Refusal(f"{person} is already in your team.")
    _reject_duplicate(team, invitee=person)
    return Invitation(team=team, invitee=person)


def _for_email(team: Team, address: str) -> Invitation:
    address = clean_email(address)
    try:
        validate_email(address)
    except ValidationError as error:
        raise Refusal("Enter a valid username or email address.") from error
    # The invitation is tied to the link, not to an account, so it does not reveal whether the
    # address is registered.
    _reject_duplicate(team, email=address)
    return Invitation(team=team, email=address)


def _reject_duplicate(team: Team, **to: object) -> None:
    for earlier in Invitation.objects.filter(team=team, state=InvitationState.OPEN, **to):
        if earlier.is_open:
            raise Refusal("This person has already been invited to the team.")


def _reload_if_open(invitation: Invitation, user: User) -> Invitation:
    fresh = Invitation.objects.get(pk=invitation.pk)
    if not fresh.is_open or fresh.invitee_id not in (None, user.pk):
        raise Refusal(NO_LONGER_VALID)
    return fresh


def _set_state(invitation: Invitation, state: InvitationState) -> None:
    if state not in INVITATION_TRANSITIONS[invitation.state]:
        raise Refusal(NO_LONGER_VALID)
    invitation.state = state
    invitation.answered_at = timezone.now()
    invitation.save(update_fields=["state", "answered_at"])
