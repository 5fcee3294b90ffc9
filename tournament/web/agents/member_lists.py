"""Display data for the lists of a team's members and invitations."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from tournament.domain.agents.models import Invitation, Membership, TeamInvitationMail

_LOSES_ACCESS = (
    "will immediately lose access to the team\N{RIGHT SINGLE QUOTATION MARK}s code and check"
    " reports."
)
REMOVAL_WARNING = f"They {_LOSES_ACCESS} Their submissions stay with the team."
REMOVAL_BY_LEAD_WARNING = (
    f"{REMOVAL_WARNING} The join link will change, and pending invitations to email addresses will"
    " be revoked."
)
LEAVING_WARNING = (
    f"You {_LOSES_ACCESS} All submissions and results stay with the team, and its join link will"
    " change."
)
LAST_MEMBER_WARNING = (
    "The team will be empty and will not enter any more tournaments, and you will lose access to"
    " its submissions. You can rejoin from the My team page within a year. After that, only an"
    " instructor can give the team back to you."
)


@dataclass(frozen=True)
class MemberRow:
    """A member on a team's public page."""

    member: Any  # a `Membership` with the annotations of `members_of()`
    is_for_staff: bool
    is_only_member: bool = False

    @property
    def removal_warning(self) -> str:
        emptied = " The team will be empty, and will not enter any more tournaments."
        return REMOVAL_WARNING + emptied * self.is_only_member

    @property
    def links_to_person(self) -> bool:
        return self.is_for_staff and bool(self.member.enrolment)

    @property
    def can_become_lead(self) -> bool:
        return not self.member.is_lead and not self.member.user.is_placeholder


@dataclass(frozen=True)
class MemberList:
    """The members on a team's public page, which are loaded only if the page shows them."""

    members: Iterable[Membership]
    shows_names: bool
    is_for_staff: bool

    @cached_property
    def rows(self) -> list[MemberRow]:
        members = list(self.members)
        return [MemberRow(one, self.is_for_staff, len(members) == 1) for one in members]


@dataclass(frozen=True)
class TeammateRow:
    """A member on the *Members* tab of *My team*."""

    member: Membership
    is_you: bool
    is_only_member: bool
    may_leave: bool
    may_remove: bool

    removal_warning = REMOVAL_BY_LEAD_WARNING

    @property
    def leaving_question(self) -> str:
        return "Leave as the last member?" if self.is_only_member else "Leave this team?"

    @property
    def leaving_warning(self) -> str:
        return LAST_MEMBER_WARNING if self.is_only_member else LEAVING_WARNING


def teammate_rows(
    members: list[Membership], user_id: int | None, *, teams_are_open: bool
) -> list[TeammateRow]:
    is_lead = any(one.is_lead and one.user_id == user_id for one in members)
    return [
        TeammateRow(
            member,
            is_you=member.user_id == user_id,
            is_only_member=len(members) == 1,
            may_leave=teams_are_open and member.user_id == user_id,
            may_remove=teams_are_open and is_lead and member.user_id != user_id,
        )
        for member in members
    ]


@dataclass(frozen=True)
class InvitationRow:
    invitation: Invitation

    @property
    def recipient(self) -> str:
        invitee = self.invitation.invitee
        return invitee.username if invitee else self.invitation.email

    @property
    def undelivered_mail(self) -> TeamInvitationMail | None:
        mail: TeamInvitationMail | None = getattr(self.invitation, "mail", None)
        return mail if mail and mail.is_undelivered else None
