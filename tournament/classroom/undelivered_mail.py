"""Listing and resending of a course's undelivered emails.

An email counts as undelivered if it failed, may not have arrived, or is waiting for a retry.
"""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass
from operator import attrgetter
from typing import Any

from django.db.models import QuerySet
from django.urls import reverse

from tournament.classroom import address_confirmation
from tournament.classroom import password_reset as password_resets
from tournament.classroom.courses import invitations as course_invitations
from tournament.classroom.teams import invitations as team_invitations
from tournament.core.background import work_queue
from tournament.core.background.mail import UNDELIVERED, Mail, send_again
from tournament.core.background.work import WorkState
from tournament.core.plurals import counted
from tournament.domain.accounts.models import ConfirmationMail, PasswordResetMail
from tournament.domain.agents.models import TeamInvitationMail
from tournament.domain.courses.models import Course, InvitationMail
from tournament.domain.tournaments.selectors import TodoItem
from tournament.results.notices import mail as notifications
from tournament.results.notices import staff_messages
from tournament.results.notices.models import NoticeMail, StaffMessageMail


@dataclass(frozen=True)
class MailKind:
    """One kind of email and the model that stores it.

    `course` and `recipient` are ORM lookup paths from that model to the course and the user.
    """

    kind: str
    label: str
    model: type[Mail]
    course: str
    recipient: str

    def rows(self, course: Course) -> QuerySet[Any]:
        return self.model._default_manager.filter(UNDELIVERED, **{self.course: course})


MAIL_KINDS = (
    MailKind(
        course_invitations.KIND,
        "Course invitation",
        InvitationMail,
        "enrolment__course",
        "enrolment__user",
    ),
    MailKind(
        team_invitations.KIND,
        "Team invitation",
        TeamInvitationMail,
        "invitation__team__course",
        "invitation__invitee",
    ),
    MailKind(notifications.KIND, "Notification", NoticeMail, "notice__course", "notice__user"),
    MailKind(
        staff_messages.KIND,
        "Email from the staff",
        StaffMessageMail,
        "enrolment__course",
        "enrolment__user",
    ),
    MailKind(
        password_resets.KIND,
        "Password reset",
        PasswordResetMail,
        "user__enrolments__course",
        "user",
    ),
    MailKind(
        address_confirmation.KIND,
        "Address confirmation",
        ConfirmationMail,
        "user__enrolments__course",
        "user",
    ),
)


@dataclass(frozen=True)
class Email:
    source: MailKind
    mail: Mail

    @property
    def key(self) -> str:
        return f"{self.source.kind}:{self.mail.pk}"

    def send_again(self) -> bool:
        return send_again(self.mail)

    def dismiss(self) -> bool:
        """Delete the record of a failed email. Emails that will be retried are kept."""
        failed = self.source.model._default_manager.filter(pk=self.mail.pk, state=WorkState.FAILED)
        return bool(failed.delete()[0])


def undelivered(course: Course) -> list[Email]:
    """Return the course's undelivered emails of all kinds, newest first."""
    found = [
        Email(source, mail)
        for source in MAIL_KINDS
        for mail in source.rows(course).select_related(source.recipient)
    ]
    return sorted(found, key=attrgetter("mail.created_at", "mail.pk"), reverse=True)


def send_all_again(emails: list[Email]) -> int:
    """Queue the emails for another delivery attempt, and return how many were queued."""
    queued = [email for email in emails if email.send_again()]
    for kind in {email.source.kind for email in queued}:
        work_queue.wake_next(kind)
    return len(queued)


def todo_items(course: Course) -> list[TodoItem]:
    """Summarise the course's undelivered emails for the dashboard."""
    first, *others = (
        source.rows(course).values_list("state", "handed_over") for source in MAIL_KINDS
    )
    counts = Counter(
        "delayed" if state == WorkState.QUEUED else "unconfirmed" if handed_over else "failed"
        for state, handed_over in first.union(*others, all=True).order_by()
    )
    endings = {
        "failed": "could not be sent",
        "unconfirmed": "may not have arrived",
        "delayed": "will be retried",
    }
    parts = [
        f"{counted(counts[status], 'email')} {ending}"
        for status, ending in endings.items()
        if counts[status]
    ]
    return [TodoItem("; ".join(parts), reverse("notices:undelivered"))] if parts else []
