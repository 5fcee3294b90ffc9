"""Emails that invite people on a course roster to join the site, and reminders to do so."""

from __future__ import annotations

from collections.abc import Collection
from datetime import timedelta

from django.core.mail import EmailMessage
from django.db import transaction
from django.db.models import Q
from django.template.loader import render_to_string
from django.utils import timezone

from tournament.core.background import work_queue
from tournament.core.background.mail import UNDELIVERED, send_again
from tournament.core.background.work import WorkState
from tournament.domain.agents.enrolled_people import invitation_text, unclaimed_entries
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import AnyCourse, Enrolment, InvitationMail
from tournament.results.exports.rows import Columns, Rows

KIND = "mails"
MIN_RESEND_INTERVAL = timedelta(minutes=10)
"""Minimum time between two invitation emails to one person, even if staff request more."""


@transaction.atomic
def invite(*, course: AnyCourse, people: Collection[int] | None = None) -> int:
    """Queue invitation emails to people on the roster who have no account, and return the count.

    `people` limits the recipients to these enrolment primary keys. Undelivered invitations are
    retried, and people who were invited earlier get a reminder.
    """
    found = unclaimed_entries().filter(course=lock(course)).exclude(email="")
    if people is not None:
        found = found.filter(pk__in=people)
    undelivered = InvitationMail.objects.filter(UNDELIVERED, enrolment__in=found).order_by("pk")
    retried = sum(map(send_again, undelivered))
    due_for_reminder = Q(
        mail__state=WorkState.DONE, mail__finished_at__lt=timezone.now() - MIN_RESEND_INTERVAL
    )
    before = dict(found.filter(Q(mail=None) | due_for_reminder).values_list("pk", "mail__state"))
    InvitationMail.objects.filter(enrolment__in=before).delete()
    InvitationMail.objects.bulk_create(
        InvitationMail(enrolment_id=pk, is_reminder=state == WorkState.DONE)
        for pk, state in before.items()
    )
    transaction.on_commit(lambda: work_queue.wake_next(KIND))
    return retried + len(before)


def link_rows(course: AnyCourse) -> Rows[Enrolment]:
    """Return the personal link of everyone who has not registered, for staff to hand out."""
    columns: Columns[Enrolment] = {
        "name": str,
        "email": lambda one: one.email,
        "login": lambda one: one.login,
        "link": lambda one: one.link,
    }
    return Rows(columns, unclaimed_entries().filter(course=course).exclude(token=""))


def compose(mail: InvitationMail) -> EmailMessage | None:
    person = unclaimed_entries().filter(pk=mail.enrolment_id).exclude(email="").first()
    if person is None:
        return None
    context = {"person": person, "words": invitation_text(person)}
    text = render_to_string("courses/invitation_mail.txt", context)
    subject = f"{'Reminder: your' if mail.is_reminder else 'Your'} invitation to {person.course}"
    return EmailMessage(subject, text, to=[person.email])
