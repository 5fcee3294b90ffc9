"""`manage.py web`: serve the site with gunicorn."""

from __future__ import annotations

import os
import sys
from argparse import ArgumentParser
from typing import Any

from django.conf import settings
from django.core.management.base import BaseCommand, CommandError

from tournament.core.listen_address import add_bind_arguments, export_address, with_port
from tournament.processes.checks import demo_accounts_error
from tournament.processes.connection_limits import (
    MAX_CONNECTIONS,
    connection_limit,
    raise_open_file_limit,
    reserved_files,
)

KEEP_ALIVE = 5
"""Seconds for which an idle connection stays open: longer than the interval between polls, and
than `keepalive` in the Caddyfile.
"""


class Command(BaseCommand):
    help = "Serve the site with gunicorn, by default on 127.0.0.1:8000."

    def add_arguments(self, parser: ArgumentParser) -> None:
        add_bind_arguments(parser)
        parser.add_argument(
            "--processes",
            type=int,
            default=settings.WEB_PROCESSES,
            help="number of web server processes (default: $WEB_PROCESSES or 1)",
        )
        parser.add_argument(
            "--threads",
            type=int,
            default=settings.WEB_THREADS,
            help="number of concurrent requests per process (default: $WEB_THREADS or 64)",
        )

    def handle(
        self, *args: Any, host: str, port: int, processes: int, threads: int, **options: Any
    ) -> None:
        error = demo_accounts_error(host)
        if error:
            raise CommandError(error, returncode=2)
        processes, threads = max(1, processes), max(1, threads)
        # The site uses these settings to decide how many threads BOINC clients may occupy, and how
        # many database connections each process may open.
        for name, number in (("WEB_PROCESSES", processes), ("WEB_THREADS", threads)):
            os.environ.pop(f"{name}_FILE", None)
            os.environ[name] = str(number)
        export_address(host, port)
        raise_open_file_limit(2 * MAX_CONNECTIONS + reserved_files(threads))
        self.stdout.flush()
        command = gunicorn_command(with_port(host, port), processes, threads)
        os.execv(sys.executable, command)  # noqa: S606 - no shell


def gunicorn_command(address: str, processes: int, threads: int) -> list[str]:
    """Return the command line that runs gunicorn with threaded workers and no control socket.

    The access log is off by default. If an operator turns it on, it omits query strings, because
    BOINC clients send passwords in them.
    """
    visitor = "%({x-forwarded-for}i)s" if settings.SECURE_PROXY_SSL_HEADER else "%(h)s"
    is_checkout = (settings.BASE_DIR / "manage.py").exists()  # then nothing has installed the site
    return [
        *(sys.executable, "-m", "gunicorn", "tournament.wsgi:application"),
        *(("--pythonpath", str(settings.BASE_DIR)) if is_checkout else ()),
        *("--bind", address, "--worker-class", "tournament.processes.web_worker.WebWorker"),
        *("--workers", str(processes)),
        *("--threads", str(threads), "--graceful-timeout", "5", "--timeout", "60"),
        *("--worker-connections", str(connection_limit()), "--keep-alive", str(KEEP_ALIVE)),
        *("--log-level", "warning", "--no-control-socket"),
        *("--access-logformat", f'{visitor} %(t)s "%(m)s %(U)s" %(s)s %(B)s "%(a)s"'),
    ]
