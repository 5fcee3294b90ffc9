"""The settings for logging and error reports."""

from __future__ import annotations

import re
from email.utils import getaddresses
from typing import Any

from django.core.exceptions import ImproperlyConfigured, ValidationError
from django.core.validators import validate_email

from tournament.core import env

_PACKAGE = "tournament.core.logs"


def admins(name: str) -> list[str]:
    """Read a variable as a list of email addresses. A name before an address is dropped."""
    value = re.sub(r"[;\n]", ",", env.text(name)).strip(", \t\r")
    found = [pair for pair in getaddresses([value]) if any(pair)]
    try:
        for _, address in found:
            validate_email(address)
        is_valid = len(found) == value.count("@") and bool(found) == bool(value)
    except ValidationError:
        is_valid = False
    if not is_valid:
        raise ImproperlyConfigured(
            f"{name} must be email addresses separated by commas, not {value!r}."
        )
    return [address for _, address in found]


def sentry_dsn(name: str) -> str:
    """Read a variable as the DSN (the URL and key) of a Sentry project. It may be empty."""
    value = env.text(name).strip()
    if value:
        from sentry_sdk.utils import Dsn  # Most sites never load this large package.

        try:
            Dsn(value)
        except ValueError:
            raise ImproperlyConfigured(
                f"{name} must look like https://KEY@sentry.example/1. Copy it from the settings "
                "of your Sentry project."
            ) from None  # the original error may contain the key
    return value


def logging_config(*, level: str, log_format: str, email: bool, sentry: bool) -> dict[str, Any]:
    """Return Django's `LOGGING` setting. `email` and `sentry` turn on the error reports."""
    handlers = {"console": {"class": "logging.StreamHandler", "formatter": log_format}}
    if email:
        handlers["email"] = {"class": f"{_PACKAGE}.handlers.EmailHandler"}
    if sentry:
        handlers["sentry"] = {"class": f"{_PACKAGE}.handlers.SentryHandler"}
    return {
        "version": 1,
        "disable_existing_loggers": False,
        "formatters": {
            "text": {"()": f"{_PACKAGE}.formatters.TextFormatter"},
            "json": {"()": f"{_PACKAGE}.formatters.JsonFormatter"},
        },
        "handlers": handlers,
        "loggers": {
            # Django's own handler would send requests, cookies and settings to ADMINS.
            "django": {"handlers": [], "level": "INFO"},
            # Django relies on the server to drop the body of a HEAD response, and gunicorn warns
            # when it does.
            "gunicorn.http.wsgi": {"level": "ERROR"},
            # Celery's log lines about tasks add nothing to those of `work_queue`.
            "celery.worker.strategy": {"level": "WARNING"},
            "celery.app.trace": {"level": "WARNING"},
        },
        "root": {"handlers": list(handlers), "level": level.upper()},
    }
