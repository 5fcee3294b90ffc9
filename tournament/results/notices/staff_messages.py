"""Emails that the staff write to a list of students. Each student gets a separate email."""

from __future__ import annotations

from collections.abc import Collection
from uuid import UUID

from django.conf import settings
from django.core.mail import EmailMessage
from django.db import transaction
from django.template.loader import render_to_string

from tournament.core.background import work_queue
from tournament.core.errors import Refusal
from tournament.core.plurals import counted
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import CourseEvent
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course, Enrolment

from .models import StaffMessage, StaffMessageMail
from .services import BATCH_SIZE

KIND = "staff-messages"


def unreachable_reason(person: Enrolment) -> str:
    """Return the reason why `person` cannot be emailed, or "" if they can."""
    if person.has_left:
        return "Left the course"
    if not person.user.is_active and not person.user.is_placeholder:
        return "Account closed"
    return "" if person.address else "No email address"


def was_sent(form_key: UUID) -> bool:
    return StaffMessage.objects.filter(form_key=form_key).exists()


@transaction.atomic
def send(
    *,
    course: Course,
    by: User,
    people: Collection[int],
    audience: str,
    subject: str,
    text: str,
    form_key: UUID,
) -> int:
    """Queue one email for each reachable person, and return the number of emails.

    `people` are enrolment primary keys, and `audience` describes them for the activity log. If the
    form with `form_key` has already been sent, nothing is queued and the result is 0.

    Raises Refusal if the course is archived or nobody can be reached.
    """
    lock(course)
    if was_sent(form_key):
        return 0
    chosen = course.enrolments.filter(pk__in=people).select_related("user")
    recipients = [person for person in chosen if not unreachable_reason(person)]
    if not recipients:
        raise Refusal("Nobody on this list can be reached by email.")
    message = StaffMessage.objects.create(
        course=course, sender=by, subject=subject, text=text, form_key=form_key
    )
    sentence = f"Emailed {counted(len(recipients), 'person', 'people')} ({audience}): “{subject}”."
    if not settings.HAS_MAIL_SERVER:
        sentence += " The site had no mail server, so the emails only went to the server log."
    CourseEvent.objects.create(course=course, actor=by, sentence=sentence)
    StaffMessageMail.objects.bulk_create(
        (StaffMessageMail(staff_message=message, enrolment=person) for person in recipients),
        batch_size=BATCH_SIZE,
    )
    transaction.on_commit(lambda: work_queue.wake_next(KIND))
    return len(recipients)


def compose(mail: StaffMessageMail) -> EmailMessage | None:
    """Build one recipient's email, or return None if that person can no longer be reached."""
    person = Enrolment.objects.select_related("user").filter(pk=mail.enrolment_id).first()
    if person is None or unreachable_reason(person):
        return None
    message = mail.staff_message
    sender = message.sender if message.sender and message.sender.is_active else None
    context = {"message": message, "person": person, "sender": sender}
    return EmailMessage(
        message.subject,
        render_to_string("notices/staff_message.txt", context),
        to=[person.address],
        reply_to=[sender.address] if sender and sender.address else [],
    )
