"""Every command of the site: `manage.py`, `pacman-tournament` and `python -m tournament`."""

from __future__ import annotations

import os
import re
import sys
from typing import NoReturn

_ADVICE = {
    "is locked|Lock wait timeout": "Another program holds it, such as a backup or a shell in the"
    " middle of a transaction: end that, or try again later.",
    "is full|disk I/O": "Look at the disk that it lies on.",
    "unable to open|readonly": "This user must be allowed to write its file, and the folder of it.",
    "no such (table|column)|Unknown column": "Run manage.py migrate.",
    "TLS|SSL": "Add ?ssl-ca=/path/ca.pem to DATABASE_URL, with the authority that signed a"
    " certificate for the server's name; ?ssl_mode=REQUIRED encrypts without checking it.",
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
        refuse(f"The site needs {error.name}: pip install 'pacman-tournament[site]'.", error)

    try:
        execute_from_command_line(sys.argv)
    except ImproperlyConfigured as error:
        refuse(str(error), error)
    except OperationalError as error:
        reason = error.args[-1] if error.args else error
        refuse(f"The database does not work: {reason}. {advice(str(reason))}", error)


def advice(reason: str) -> str:
    """What to do about a database that says so."""
    known = (sentence for words, sentence in _ADVICE.items() if re.search(words, reason))
    return next(known, "Look at DATABASE_URL; a % in its password is written %25.")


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
