"""Email delivery as background work.

Temporary failures are retried. An email that may have been delivered is never resent automatically.

    class Greeting(Mail): ...
    mail.register("greetings", Greeting, compose, label="greeting emails")  # in AppConfig.ready()

`compose(row)` builds the message for each attempt, or returns None if it is no longer needed.
"""

from __future__ import annotations

import logging
import random
from collections.abc import Callable
from contextlib import ExitStack, closing
from datetime import timedelta
from email.utils import make_msgid
from functools import partial
from typing import Any, TypeVar

from django.core.mail import EmailMessage
from django.db import models
from django.utils import timezone

from tournament.core import mail_settings
from tournament.core.background import work, work_queue
from tournament.core.background.smtp import Outcome, Status, Transfer, mail_domain
from tournament.core.background.work import WorkState

log = logging.getLogger(__name__)

REPLY_TIMEOUT = 60.0
"""Seconds that a background worker waits for each SMTP reply, except for the final reply."""
FINAL_REPLY_TIMEOUT = 600.0
"""Seconds to wait for the SMTP server to confirm a message (RFC 5321, section 4.5.3.2.6)."""
WORKER_WAIT = 30.0
"""Seconds that a Celery task waits for the final SMTP reply before a thread takes over."""
REQUEST_WAIT = 2.0
"""Seconds that a web request waits for the final SMTP reply before a thread takes over."""
MIN_DELAY = timedelta(minutes=1)
USUAL_DELAY = timedelta(minutes=15)
GIVE_UP_AFTER = timedelta(days=4)
"""Total time for which a deferred message is retried (RFC 5321, section 4.5.4.1)."""

UNDELIVERED = models.Q(state=WorkState.FAILED) | models.Q(
    state=WorkState.QUEUED, deferred_since__isnull=False
)
"""Filter for emails that failed, may not have arrived, or are waiting for a retry."""


class Mail(work.Work):
    """Abstract model for one outgoing email.

    If the email was not sent, `error` holds the server's last reply or the network error.
    """

    # Set just before the end of DATA, and cleared if the server refuses the message.
    handed_over = models.BooleanField(default=False)
    # The same for all attempts, so that the recipient's mailbox can recognise a second copy.
    message_id = models.TextField(blank=True, default="", editable=False)
    deferred_since = models.DateTimeField(null=True, default=None, editable=False)
    retry_at = models.DateTimeField(null=True, default=None, editable=False)

    RESET_ON_RETRY = {"handed_over": False, "deferred_since": None, "retry_at": None}

    class Meta(work.Work.Meta):
        abstract = True

    @property
    def address(self) -> str:
        raise NotImplementedError

    @property
    def is_due(self) -> bool:
        return self.retry_at is None or self.retry_at <= timezone.now()

    @property
    def is_deferred(self) -> bool:
        return self.state == WorkState.QUEUED and self.deferred_since is not None

    @property
    def is_unconfirmed(self) -> bool:
        """True if the server received the whole message but never confirmed or refused it."""
        return self.state == WorkState.FAILED and self.handed_over

    @property
    def is_undelivered(self) -> bool:
        """True if this email failed, may not have arrived, or is waiting for a retry."""
        return self.state == WorkState.FAILED or self.is_deferred


M = TypeVar("M", bound=Mail)


class NotYet(Exception):
    """Raised by the function that composes an email, to leave that email in the queue for now."""


def register(
    kind: str,
    model: type[M],
    compose: Callable[[M], EmailMessage | None],
    *,
    label: str,
    only: models.Q | None = None,
) -> None:
    """Register a kind of email as background work, under the name `kind`.

    - `model` stores one row per email.
    - `compose(row)` builds the message, or returns None if the email is no longer needed.
    - `label` is a plural noun for display, such as "greeting emails".
    - `only` is an optional filter. Queued rows that do not match it are not sent automatically.
    """

    def run(mail: M, *, in_request: bool = False) -> None:
        try:
            message = compose(mail)
        except NotYet:
            work.postpone(mail)
        else:
            _deliver(mail, message, in_request=in_request)
        work_queue.wake_next(kind)

    def due(waiting: models.QuerySet[Any]) -> models.QuerySet[Any]:
        return waiting.filter(only or models.Q()).exclude(retry_at__gt=timezone.now())

    work_queue.register(kind, model, run, label=label, due=due)


def send_now(kind: str, mail: Mail) -> None:
    """Make the first delivery attempt in this web request. Do not call it in a transaction."""
    work_queue.run(kind, mail.pk, in_request=True)


def send_again(mail: Mail) -> bool:
    """Queue an undelivered email for an immediate retry with the same Message-ID.

    Returns False and changes nothing unless the email has failed or is waiting for a retry.
    """
    if mail.is_deferred:
        return bool(type(mail)._default_manager.filter(pk=mail.pk).update(retry_at=None))
    return work.retry(mail)


def retry_delay(waited: timedelta) -> timedelta:
    """Return the delay before the next attempt to send an email.

    `waited` is the time since the email's first temporary failure. The delay starts at `MIN_DELAY`
    and grows with `waited` up to `USUAL_DELAY`. After six hours, it slowly grows again.

    The delay is multiplied by a random factor between 1 and 2. Otherwise, a batch of emails would
    hit the mail server's rate limit together on every attempt.
    """
    delay = max(MIN_DELAY, min(waited, USUAL_DELAY), waited / 24)
    return delay * random.uniform(1, 2)  # noqa: S311 - not a secret


def _deliver(mail: Mail, message: EmailMessage | None, *, in_request: bool) -> None:
    if message is None:
        work.finish(mail)
        return
    if mail.handed_over:
        _record(
            mail, Outcome(Status.UNKNOWN, "Sending was interrupted before the mail server replied.")
        )
        return
    if not mail.message_id:
        work.renew_lease(mail, message_id=make_msgid(domain=mail_domain()))
    message.extra_headers |= {"Message-ID": mail.message_id, "Auto-Submitted": "auto-generated"}
    transfer = Transfer(
        reply_timeout=mail_settings.TIMEOUT if in_request else REPLY_TIMEOUT,
        before_end_of_data=lambda: work.renew_lease(mail, handed_over=True),
    )
    with ExitStack() as cleanup:
        cleanup.callback(transfer.close)
        wait = REQUEST_WAIT if in_request else WORKER_WAIT
        if outcome := transfer.send(message) or transfer.wait(wait):
            _record(mail, outcome)
        else:
            work_queue.continue_in_thread(mail, partial(_await_reply, transfer, waited=wait))
            cleanup.pop_all()


def _await_reply(transfer: Transfer, mail: Mail, *, waited: float) -> None:
    with closing(transfer):
        outcome = None
        while outcome is None and waited < FINAL_REPLY_TIMEOUT:
            work.renew_lease(mail)
            outcome = transfer.wait(WORKER_WAIT)
            waited += WORKER_WAIT
        timeout = f"The mail server did not reply within {FINAL_REPLY_TIMEOUT / 60:.0f} minutes."
        _record(mail, outcome or Outcome(Status.UNKNOWN, timeout))


def _record(mail: Mail, outcome: Outcome) -> None:
    status, detail, now = outcome.status, outcome.detail, timezone.now()
    level = logging.INFO if status is Status.SENT else logging.WARNING
    name = f"{mail._meta.label} {mail.pk} {mail.message_id}"
    log.log(level, "%s %s: %s", name, status.name.lower(), detail)
    since = mail.deferred_since or now
    if status is Status.SENT:
        work.finish(mail)
    elif status is Status.UNAVAILABLE:
        work.back_off(mail, f"The mail server is unavailable ({detail}).")
    elif status is Status.DEFERRED and now - since < GIVE_UP_AFTER:
        retry_at = now + retry_delay(now - since)
        work.postpone(
            mail, error=detail, handed_over=False, deferred_since=since, retry_at=retry_at
        )
    else:
        if status is Status.DEFERRED:
            detail = f"Gave up after {GIVE_UP_AFTER.days} days: {detail}"
        work.fail(mail, detail, permanent=True, handed_over=status is Status.UNKNOWN)
