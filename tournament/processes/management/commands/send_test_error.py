"""`manage.py send_test_error`: check that error reports reach ADMINS and Sentry."""

from __future__ import annotations

import logging
from typing import Any

from django.conf import settings
from django.core.management.base import BaseCommand, CommandError

from tournament.core.logs.error_report import report_for
from tournament.core.logs.handlers import SentryHandler, send_email


class Command(BaseCommand):
    help = "Send a test error report to the addresses in ADMINS and to SENTRY_DSN."
    requires_system_checks: list[str] = []

    def handle(self, *args: Any, **options: Any) -> None:
        record = {"name": __name__, "levelno": logging.ERROR, "msg": "This is a test error"}
        report = report_for(logging.makeLogRecord(record))
        if report is None or not (settings.ADMINS or settings.SENTRY_DSN):
            raise CommandError("Error reports are off. Set ADMINS or SENTRY_DSN.", returncode=2)
        if settings.SENTRY_DSN:
            sentry = SentryHandler()
            sentry.send(report)
            sentry.flush()
            self.stdout.write("Look for the test error in your Sentry project.")
        if settings.ADMINS:
            if not settings.HAS_MAIL_SERVER:
                raise CommandError("Set EMAIL_HOST to send email to ADMINS.", returncode=2)
            try:
                send_email(report)
            except OSError as error:
                raise CommandError(f"Could not send the email: {error}") from error
            addresses = ", ".join(settings.ADMINS)
            self.stdout.write(f"Emailed the test error to {addresses}.")
