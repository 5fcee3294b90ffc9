"""A lock on an open file, which ends when the file is closed or its process dies."""

from __future__ import annotations

import errno
import sys
from typing import IO


def try_lock(file: IO[str], *, shared: bool = False) -> bool:
    """Lock the file without waiting. Return False if another process has the lock.

    Raises `OSError` if locks are not supported. On Windows, a shared lock is exclusive too.
    """
    if sys.platform == "win32":
        import msvcrt

        try:
            msvcrt.locking(file.fileno(), msvcrt.LK_NBLCK, 1)
        except OSError as error:
            if error.errno in (errno.EACCES, 0):  # Wine sets no error number.
                return False
            raise
    else:
        import fcntl

        try:
            fcntl.flock(file, (fcntl.LOCK_SH if shared else fcntl.LOCK_EX) | fcntl.LOCK_NB)
        except BlockingIOError:
            return False
    return True
