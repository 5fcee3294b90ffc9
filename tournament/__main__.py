"""Command-line entry point behind `manage.py`, `pacman-tournament` and `python -m tournament`."""

from __future__ import annotations

import gc
import os
import re
import sys
from typing import NoReturn

from tournament.core.logs.uncaught import log_uncaught_exceptions

_NEEDS_LINUX = (
    "The site and the `run` command need Linux, so use WSL on Windows, or Docker or a virtual "
    "machine on macOS."
)
_ADVICE = {
    "is locked|Lock wait timeout": (
        "Another program, such as a backup or a shell with an open transaction, has locked the "
        "database. Stop that program or try again later."
    ),
    "is full|disk I/O": "Check the database's disk for free space and errors.",
    "unable to open|readonly": "Check that this user can write to the database file and its "
    "directory.",
    "no such (table|column)|Unknown column": "Run `manage.py migrate`.",
    "TLS|SSL": (
        "Add ?ssl-ca=/path/ca.pem to DATABASE_URL, where ca.pem is the certificate of the CA "
        "that signed the server's certificate. To encrypt without verifying the certificate, add "
        "?ssl_mode=REQUIRED instead."
    ),
    "Can't connect|Lost connection|gone away|Unknown (MySQL )?server host": (
        "Check that the database server is running, and that DATABASE_URL has its address."
    ),
}


def main() -> None:
    """Run a management command.

    Invalid settings and database errors are reported as a one-line message. Pass `--traceback` to
    see the full traceback instead.
    """
    if sys.platform != "linux":
        print(f"{_program_name()}: {_NEEDS_LINUX}", file=sys.stderr)
        sys.exit(2)
    gc.set_threshold(5_000)  # The default of 700 slows down the imports at start-up.
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    try:
        from django.core.exceptions import ImproperlyConfigured
        from django.core.management import execute_from_command_line
        from django.db import OperationalError
    except ModuleNotFoundError as error:
        exit_with_error(
            f"The {error.name} package is not installed. Run: pip install "
            "'pacman-tournament[site]'",
            error,
        )

    if sys.argv[1:2] == ["run"]:
        # This command has its own settings, so it must start before Django loads the site's.
        from tournament.processes.run import cli

        sys.exit(cli.main(sys.argv[2:], program=_program_name()))
    if sys.argv[1:2] in (["up"], ["master"], ["worker"]):
        log_uncaught_exceptions()
    try:
        execute_from_command_line(sys.argv)
    except ImproperlyConfigured as error:
        exit_with_error(str(error), error)
    except OperationalError as error:
        reason = error.args[-1] if error.args else error
        exit_with_error(f"Database error: {reason}. {database_advice(str(reason))}", error)


def database_advice(reason: str) -> str:
    """Return advice for the operator on how to fix the database error with the message `reason`."""
    known = (text for pattern, text in _ADVICE.items() if re.search(pattern, reason))
    return next(known, "Check DATABASE_URL. Write any % in the password as %25.")


def exit_with_error(message: str, error: Exception) -> NoReturn:
    """Print `message` and exit with status 2, or re-raise `error` if `--traceback` was given."""
    if "--traceback" in sys.argv:
        raise error
    print(f"{_program_name()}: {message}", file=sys.stderr)
    sys.exit(2)


def _program_name() -> str:
    name = os.path.basename(sys.argv[0])
    return "pacman-tournament" if name == "__main__.py" else name


if __name__ == "__main__":
    main()
