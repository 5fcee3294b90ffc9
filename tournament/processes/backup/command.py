"""The error reporting that the `backup` and `restore` commands share."""

from __future__ import annotations

import errno
import logging
from collections.abc import Iterator
from contextlib import contextmanager

from django.core.exceptions import ImproperlyConfigured
from django.core.management.base import CommandError
from django.db import DatabaseError, OperationalError

from tournament.processes.backup.archive import BackupError

log = logging.getLogger(__name__)

STREAM = "-"
"""The value of FILE that means standard input or standard output."""


@contextmanager
def reported_errors(place: object) -> Iterator[None]:
    """Turn the block's errors into messages with exit status 2. `place` is the output path.

    Bugs are converted too, because Python would exit with 1, which means that a backup was saved.
    """
    try:
        yield
    except BackupError as error:
        raise CommandError(str(error), returncode=2) from error
    except CommandError, ImproperlyConfigured, OperationalError:
        raise  # `manage.py` reports these, with advice for database errors.
    except DatabaseError as error:
        raise CommandError(f"Database error: {error}.", returncode=2) from error
    except OSError as error:
        if error.errno in (errno.ENOSPC, errno.EDQUOT):
            message = f"The disk of {error.filename or place} is full. Free some space on it."
        else:
            message = f"Cannot use {error.filename or place}: {error.strerror or error}."
        raise CommandError(message, returncode=2) from error
    except Exception as error:
        log.exception("The command stopped because of an unexpected error")
        raise CommandError(f"Unexpected error: {error!r}.", returncode=2) from error
