"""The error that ends the `run` command."""

from __future__ import annotations

import errno

from django.db import DatabaseError

RESUME = "Run the same command again to continue."
DISK_FULL = f"The disk is full. Free some space. {RESUME}"


class RunError(Exception):
    """Raised when the command cannot continue. `str()` is a message for the instructor."""


def is_disk_full(error: BaseException | None) -> bool:
    while error is not None:
        if isinstance(error, OSError) and error.errno in (errno.ENOSPC, errno.EDQUOT):
            return True
        if isinstance(error, DatabaseError) and "disk is full" in str(error):
            return True
        error = error.__cause__ or error.__context__
    return False
