"""Every command of the site: `manage.py`, `pacman-tournament` and `python -m tournament`."""

from __future__ import annotations

import os
import re
import sys
from typing import NoReturn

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
}


def main() -> None:
    """Run a command; wrong settings and a database that does not answer end it with one sentence.

    `--traceback` shows where it happened.
    """
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    try:
        from django.core.exceptions import ImproperlyConfigured
        from django.core.management import execute_from_command_line
        from django.db import OperationalError
    except ModuleNotFoundError as error:
        refuse(
            f"The {error.name} package is not installed. Run: pip install "
            "'pacman-tournament[site]'",
            error,
        )

    try:
        execute_from_command_line(sys.argv)
    except ImproperlyConfigured as error:
        refuse(str(error), error)
    except OperationalError as error:
        reason = error.args[-1] if error.args else error
        refuse(f"Database error: {reason}. {advice(str(reason))}", error)


def advice(reason: str) -> str:
    """What to do about a database that says so."""
    known = (sentence for words, sentence in _ADVICE.items() if re.search(words, reason))
    return next(known, "Check DATABASE_URL. Write any % in the password as %25.")


def refuse(sentence: str, error: Exception) -> NoReturn:
    """End with exit code 2 and the sentence; with `--traceback` the error goes on."""
    if "--traceback" in sys.argv:
        raise error
    print(f"{_program()}: {sentence}", file=sys.stderr)
    sys.exit(2)


def _program() -> str:
    name = os.path.basename(sys.argv[0])
    return "pacman-tournament" if name == "__main__.py" else name


if __name__ == "__main__":
    main()
