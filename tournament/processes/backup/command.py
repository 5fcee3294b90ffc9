"""The error reporting that the `backup` and `restore` commands share."""

from __future__ import annotations

import errno
from collections.abc import Iterator
from contextlib import contextmanager

from django.core.management.base import CommandError
from django.db import DatabaseError, OperationalError

from tournament.processes.backup.archive import BackupError

STREAM = "-"
"""The value of FILE that means standard input or standard output."""


@contextmanager
def reported_errors(place: object) -> Iterator[None]:
    """Report expected errors with exit status 2. `place` is where the command writes."""
    try:
        yield
    except BackupError as error:
        raise CommandError(str(error), returncode=2) from error
    except OperationalError:
        raise  # `manage.py` adds advice for these.
    except DatabaseError as error:
        raise CommandError(f"Database error: {error}.", returncode=2) from error
    except OSError as error:
        if error.errno in (errno.ENOSPC, errno.EDQUOT):
            message = f"The disk of {error.filename or place} is full. Free some space on it."
        else:
            message = f"Cannot use {error.filename or place}: {error.strerror or error}."
        raise CommandError(message, returncode=2) from error
