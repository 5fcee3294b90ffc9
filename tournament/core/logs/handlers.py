"""Log handlers that send error reports to ADMINS or to Sentry, without delaying the caller."""

from __future__ import annotations

import logging
import os
import threading
from typing import TYPE_CHECKING, Any
from urllib.parse import urlsplit

from django.conf import settings
from django.core.mail import mail_admins

from tournament import __version__
from tournament.core import mail_settings
from tournament.core.logs.error_report import ErrorReport, Failure, report_for
from tournament.core.logs.formatters import timestamp
from tournament.core.logs.rate_limit import RateLimit

if TYPE_CHECKING:
    from sentry_sdk.client import BaseClient

log = logging.getLogger(__name__)


class ReportHandler(logging.Handler):
    """Base class for handlers that turn logged errors into a limited number of reports."""

    def __init__(self, name: str, *, seconds: int, most: int) -> None:
        super().__init__(logging.ERROR)
        self._limit = RateLimit(settings.VAR / "error-reports" / name, seconds=seconds, most=most)

    def emit(self, record: logging.LogRecord) -> None:
        try:
            report = report_for(record)
            if report and self._limit.allows(report.error_id, record.created):
                self.send(report)
        except Exception:
            self.handleError(record)

    def send(self, report: ErrorReport) -> None:
        """Start sending a report. `flush` waits until it has been sent."""
        raise NotImplementedError


class EmailHandler(ReportHandler):
    """Emails reports to ADMINS. It bypasses the email queue, which needs the database."""

    def __init__(self) -> None:
        super().__init__("email", seconds=3600, most=10)
        self._threads: list[threading.Thread] = []

    def send(self, report: ErrorReport) -> None:
        thread = threading.Thread(target=_try_email, args=(report,), name="error-report")
        thread.start()
        self._threads = [*(other for other in self._threads if other.is_alive()), thread]

    def flush(self) -> None:
        for thread in self._threads:
            thread.join(mail_settings.TIMEOUT)


def _try_email(report: ErrorReport) -> None:
    try:
        send_email(report)
    except Exception as error:  # An uncaught exception would cause another report.
        log.warning("Could not email error %s to ADMINS: %s", report.error_id, error)


def send_email(report: ErrorReport) -> None:
    """Email a report to ADMINS. Raises `OSError` if the mail server does not accept it."""
    lines = [
        report.message,
        "",
        f"Site:     {settings.SITE_URL} (version {__version__})",
        f"Time:     {timestamp(report.time.timestamp())}",
        f"Logger:   {report.logger}",
        f"Error ID: {report.error_id}",
    ]
    for failure in report.failures:
        lines += ["", f"{failure.type_name} {failure.code}".strip() + ", most recent call last:"]
        lines += [f"  {one.module}, line {one.line}, in {one.function}" for one in failure.frames]
    lines += [
        "",
        "This report leaves out details that could contain personal data or students' code.",
        f"To see them, search the server's log for {report.error_id}.",
        "The same error is emailed at most once an hour.",
    ]
    mail_admins(f"Error: {report.title}", "\n".join(lines))


class SentryHandler(ReportHandler):
    """Sends reports to SENTRY_DSN. The SDK only delivers them, and collects no data itself."""

    def __init__(self) -> None:
        super().__init__("sentry", seconds=60, most=10)
        self._clients: dict[int, BaseClient] = {}  # by process ID, because Celery forks

    def send(self, report: ErrorReport) -> None:
        if os.getpid() not in self._clients:
            self._clients[os.getpid()] = _sentry_client()
        self._clients[os.getpid()].capture_event(_sentry_event(report))

    def flush(self) -> None:
        if client := self._clients.get(os.getpid()):
            client.flush()


def _sentry_client() -> BaseClient:
    import sentry_sdk

    return sentry_sdk.Client(
        settings.SENTRY_DSN,
        release=__version__,
        server_name=urlsplit(settings.SITE_URL).hostname,
        default_integrations=False,
        auto_enabling_integrations=False,
        auto_session_tracking=False,
        attach_stacktrace=False,  # It would include the values of variables.
        send_client_reports=False,
        enable_backpressure_handling=False,
        spotlight=False,
        shutdown_timeout=5,
    )


def _sentry_event(report: ErrorReport) -> Any:
    event: dict[str, Any] = {
        "timestamp": report.time.timestamp(),
        "level": "error",
        "logger": report.logger,
        "message": report.message,
        "tags": {"error_id": report.error_id},
    }
    if report.view:
        event["transaction"] = report.view
    if report.failures:
        event["exception"] = {"values": [_sentry_exception(one) for one in report.failures]}
    return event


def _sentry_exception(failure: Failure) -> dict[str, Any]:
    frames = [
        {"module": frame.module, "function": frame.function, "lineno": frame.line}
        for frame in failure.frames
    ]
    return {"type": failure.type_name, "value": failure.code, "stacktrace": {"frames": frames}}
