"""The controls that a member of staff gets on a person's page."""

from __future__ import annotations

from dataclasses import dataclass

from tournament.domain.courses.models import CourseRole, Enrolment


@dataclass(frozen=True)
class PersonControls:
    """The actions on a person's page. `is_self` and the `may_…` fields describe the viewer."""

    person: Enrolment
    is_merged: bool
    is_self: bool
    may_change_teams: bool
    may_manage: bool
    is_owner: bool

    @property
    def shows_account_card(self) -> bool:
        return self.may_manage or self.is_owner or (self.may_change_teams and self.is_self)

    @property
    def can_change_team(self) -> bool:
        return self.may_change_teams and not self.person.has_left

    @property
    def can_invite(self) -> bool:
        return self.can_change_team and self.person.user.is_placeholder

    @property
    def invite_label(self) -> str:
        mail = getattr(self.person, "mail", None)  # absent until the first invitation
        return "Resend invitation" if mail and mail.is_undelivered else "Send invitation"

    @property
    def can_link_account(self) -> bool:
        return self.can_remove and self.person.user.is_placeholder

    @property
    def can_merge(self) -> bool:
        return self.may_manage and self.person.role == CourseRole.STUDENT and not self.is_merged

    @property
    def can_return(self) -> bool:
        return self.may_manage and self.person.has_left and not self.is_merged

    @property
    def can_remove(self) -> bool:
        return self.may_manage and not self.person.has_left

    @property
    def can_step_down(self) -> bool:
        return self.may_change_teams and self.is_self and not self.can_remove

    @property
    def can_delete(self) -> bool:
        return self.is_owner and self.person.role == CourseRole.STUDENT
