"""Invitations and reminders as background work: a slow mail server holds up no page."""

from __future__ import annotations

from collections.abc import Collection
from datetime import timedelta
from smtplib import SMTPRecipientsRefused

from django.core.mail import send_mail
from django.db import transaction
from django.db.models import Q
from django.template.loader import render_to_string
from django.utils import timezone

from tournament.background import work
from tournament.background.work import WorkState

from ..models import AnyCourse, InvitationMail
from ..selectors import invitation_words, open_places
from .enrolling import lock

KIND = "mails"
QUIET = timedelta(minutes=10)
"""Nobody gets a second mail within this time, however often a button is pressed."""


@transaction.atomic
def invite(*, course: AnyCourse, people: Collection[int] | None = None) -> int:
    """Writes to all who have not come, or to these enrolments of them; returns to how many."""
    found = open_places().filter(course=lock(course)).exclude(email="")
    if people is not None:
        found = found.filter(pk__in=people)
    long_ago = Q(mail__finished_at__lt=timezone.now() - QUIET)
    due = found.filter(Q(mail=None) | Q(mail__state=WorkState.FAILED) | long_ago)
    before = dict(due.values_list("pk", "mail__state"))
    InvitationMail.objects.filter(enrolment__in=before).delete()
    InvitationMail.objects.bulk_create(
        InvitationMail(enrolment_id=pk, is_reminder=state == WorkState.DONE)
        for pk, state in before.items()
    )
    transaction.on_commit(_wake_next)
    return len(before)


def send(mail: InvitationMail) -> None:
    """The runner. Each mail wakes the next one, so that checks get their turn between them."""
    person = open_places().filter(pk=mail.enrolment_id).first()
    try:
        if person is not None:
            context = {"person": person, "words": invitation_words(person)}
            text = render_to_string("courses/invitation_mail.txt", context)
            subject = f"{'Reminder: join' if mail.is_reminder else 'Join'} {person.course}"
            send_mail(subject, text, None, [person.email])
    except SMTPRecipientsRefused:
        work.fail(mail, "The mail server refuses this address.")
    except OSError as error:
        work.rest(mail, f"The mail server does not take them ({error}).")
    else:
        work.finish(mail)
    _wake_next()


def _wake_next() -> None:
    waiting = InvitationMail.objects.filter(state=WorkState.QUEUED).order_by("pk")
    for pk in waiting.values_list("pk", flat=True)[:1]:
        work.wake(KIND, pk)
