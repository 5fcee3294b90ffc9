"""Notices by mail, for those who asked for that."""

from __future__ import annotations

from django.core.mail import EmailMessage
from django.db.models import QuerySet
from django.template.loader import render_to_string

from tournament.accounts.models import User
from tournament.background import work
from tournament.background.mail import deliver
from tournament.tournaments.visibility import shown

from .models import Notice, NoticeMail

KIND = "notices"
DEADLINE = "deadline"
"""So begin the keys of reminders."""


def wants(user: User, key: str) -> bool:
    wish = user.mails_deadlines if key.startswith(DEADLINE) else user.mails_notices
    return wish and bool(user.address)


def due(waiting: QuerySet[NoticeMail]) -> QuerySet[NoticeMail]:
    """What tells of hidden results waits until they are public."""
    return waiting.filter(shown("notice__"))


def send(mail: NoticeMail) -> None:
    """The runner."""
    notices = Notice.objects.filter(shown()).select_related("user", "course")
    notice = notices.filter(pk=mail.notice_id).first()
    if notice is None:
        work.postpone(mail)
    else:
        deliver(mail, _message(notice) if wants(notice.user, notice.key) else None)
    work.wake_next(KIND)


def _message(notice: Notice) -> EmailMessage:
    first = " ".join(notice.sentence.partition(". ")[0].split())
    return EmailMessage(
        f"{notice.title}: {first.removesuffix('.')[:100]}",
        render_to_string("notices/mail.txt", {"notice": notice}),
        to=[notice.user.address],
        headers={
            "Auto-Submitted": "auto-generated",
            "List-Unsubscribe": f"<{notice.course.link}my-team/notices/>",
        },
    )
