"""A password reset for an account that has only typed its address.

Whoever reads the email owns the address, but somebody else may have created the account and chosen
its team. Refusing every such reset would lock out students who never opened their confirmation.
"""

from __future__ import annotations

from tournament.classroom.addresses import claim_own_entries
from tournament.domain.accounts.addresses import record_proof
from tournament.domain.accounts.models import User, no_address
from tournament.domain.agents.enrolled_people import unclaimed_entries_for
from tournament.domain.courses.models import Enrolment


def has_another_owner(user: User) -> bool:
    """Return True if something better than the typed address says whose account this is.

    That is a university, a learning platform, or a roster that lists the account and the address as
    two people.
    """
    if user.email_is_proved:
        return False
    listed_in = user.enrolments.filter(on_roster=True).exclude(email=user.email).values("course")
    others = Enrolment.objects.filter(course__in=listed_in, email=user.email, has_left=False)
    return user.identities.exists() or others.exists()


def must_be_recognised(user: User) -> bool:
    """Return True if the reset could put the address's owner into a team that another chose."""
    return not user.email_is_proved and user.teams.exists()


def confirm_by_password_reset(user: User) -> None:
    """Prove the address of a user who has just chosen a password through an emailed link."""
    if not user.email_is_proved:
        record_proof(user, user.email)
    claim_own_entries(user, staff_too=True)


def disown(user: User) -> Enrolment | None:
    """Take the typed address from the account, and return a roster entry that waits for its owner.

    The caller must have checked that the visitor has read an email at that address.
    """
    entry = unclaimed_entries_for(user).exclude(token="").first()
    typed = User.objects.filter(pk=user.pk, email=user.email, email_is_proved=False)
    typed.update(email=no_address())
    return entry
