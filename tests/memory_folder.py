"""Temporary folders in memory, where the databases of tests do not wait for a disk.

`python -m tests.memory_folder` prints the folder in which to create them.
"""

from __future__ import annotations

import os
import tempfile

MEMORY = "/dev/shm"
NEEDED_BYTES = 4 * 10**9


def memory_folder() -> str:
    """Return `MEMORY`, or the usual folder if it is small or runs no programs, as in Docker."""
    if os.access(MEMORY, os.W_OK):
        found = os.statvfs(MEMORY)
        if found.f_bavail * found.f_frsize >= NEEDED_BYTES and not found.f_flag & os.ST_NOEXEC:
            return MEMORY
    return tempfile.gettempdir()


if __name__ == "__main__":
    print(memory_folder())
