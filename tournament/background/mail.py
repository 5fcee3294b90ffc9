"""Mails as background work: a slow mail server holds up no page."""

from __future__ import annotations

from smtplib import SMTPRecipientsRefused

from django.core.mail import EmailMessage, get_connection
from django.db import models

from tournament.background import work


class Mail(work.Work):
    # Set just before the mail server gets it. Whoever takes over from a dead worker cannot know
    # whether it arrived, and does not send it a second time.
    handed_over = models.BooleanField(default=False)

    class Meta(work.Work.Meta):
        abstract = True


def deliver(mail: Mail, message: EmailMessage | None) -> None:
    """Ends a claimed row, or gives it back; without a message there is nothing to send any more."""
    sent = False
    try:
        if message is not None and not mail.handed_over:
            with get_connection() as connection:
                work.keep(mail, handed_over=True)
                sent = bool(connection.send_messages([message]))
    except (OSError, ValueError) as error:
        if not sent:
            return _give_back(mail, error)
    work.finish(mail)


def _give_back(mail: Mail, error: Exception) -> None:
    work.keep(mail, handed_over=False)
    if isinstance(error, SMTPRecipientsRefused | ValueError):
        work.fail(mail, "The mail server refuses this address.")
    else:
        work.rest(mail, f"The mail server does not take them ({error}).")
