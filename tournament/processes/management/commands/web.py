"""`manage.py web`: serve the site with gunicorn."""

from __future__ import annotations

import os
import resource
import sys
from argparse import ArgumentParser
from contextlib import suppress
from typing import Any

from django.conf import settings
from django.core.management.base import BaseCommand, CommandError

from tournament.core.listen_address import add_bind_arguments, export_address, with_port
from tournament.processes.checks import demo_accounts_error

MAX_CONNECTIONS = 10_000
"""Open connections per process. A browser opens up to six while it loads a page."""
KEEP_ALIVE = 5
"""Seconds for which an idle connection stays open: longer than the interval between polls."""
FILES_PER_THREAD = 4
"""File descriptors reserved for a request's database connection and files."""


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
        raise_open_file_limit(MAX_CONNECTIONS + _reserved_files(threads))
        self.stdout.flush()
        command = gunicorn_command(with_port(host, port), processes, threads)
        os.execv(sys.executable, command)  # noqa: S606 - no shell


def raise_open_file_limit(wanted: int) -> None:
    """Raise the soft limit, which is often only 1,024, as far as the hard limit allows."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    if soft != resource.RLIM_INFINITY and soft < wanted:
        possible = wanted if hard == resource.RLIM_INFINITY else min(wanted, hard)
        with suppress(ValueError, OSError):  # macOS has a lower limit than it reports
            resource.setrlimit(resource.RLIMIT_NOFILE, (possible, hard))


def connection_limit(threads: int) -> int:
    """Return how many connections a process may accept without running out of file descriptors."""
    files, _ = resource.getrlimit(resource.RLIMIT_NOFILE)
    if files == resource.RLIM_INFINITY:
        return MAX_CONNECTIONS
    return min(MAX_CONNECTIONS, max(files - _reserved_files(threads), files // 2))


def _reserved_files(threads: int) -> int:
    return 64 + FILES_PER_THREAD * threads


def gunicorn_command(address: str, processes: int, threads: int) -> list[str]:
    """Return the command line that runs gunicorn with threaded workers and no control socket.

    The access log is off by default. If an operator turns it on, it omits query strings, because
    BOINC clients send passwords in them.
    """
    visitor = "%({x-forwarded-for}i)s" if settings.SECURE_PROXY_SSL_HEADER else "%(h)s"
    return [
        *(sys.executable, "-m", "gunicorn", "tournament.wsgi:application"),
        *("--bind", address, "--worker-class", "tournament.processes.web_worker.WebWorker"),
        *("--workers", str(processes)),
        *("--threads", str(threads), "--graceful-timeout", "5", "--timeout", "60"),
        *("--worker-connections", str(connection_limit(threads)), "--keep-alive", str(KEEP_ALIVE)),
        *("--log-level", "warning", "--no-control-socket"),
        *("--access-logformat", f'{visitor} %(t)s "%(m)s %(U)s" %(s)s %(B)s "%(a)s"'),
    ]
