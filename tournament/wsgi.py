"""WSGI entry point for gunicorn (`manage.py web`) and other servers."""

from __future__ import annotations

import os

from django.conf import settings
from django.core.exceptions import ImproperlyConfigured
from django.core.wsgi import get_wsgi_application

from tournament.core.database.request_scope import Application, with_connection_pool
from tournament.core.http.static_files import with_static_files
from tournament.core.logs.redaction import redact_server_logs
from tournament.processes.backup import guard

os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")


def _refuse_demo_accounts() -> None:
    from tournament.processes.checks import demo_accounts_error  # needs loaded apps

    danger = demo_accounts_error()
    if danger:
        raise ImproperlyConfigured(danger)


def _start() -> Application:
    pooled = with_connection_pool(_django)
    _refuse_demo_accounts()
    return pooled if settings.DEBUG else with_static_files(pooled)


_django = get_wsgi_application()
redact_server_logs()
application = guard.web_application(_start)
