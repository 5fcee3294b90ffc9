"""How much of the machine one process may use.

What a Python program may read of this machine: its library, shared objects, a few devices.
"""

from __future__ import annotations

import os
import sys
from dataclasses import dataclass

MEGABYTE = 1_000_000


@dataclass(frozen=True)
class ProcessLimits:
    """What one process may use. It can start no others, and no threads."""

    memory: int = 512 * MEGABYTE
    cpu_seconds: int = 2_000
    file_bytes: int = 16 * MEGABYTE
    folder_bytes: int = 16 * MEGABYTE
    folder_entries: int = 2_000
    folder_depth: int = 40
    open_files: int = 32  # each may be as large as a file, unlinked and so not counted
    output_bytes: int = 64_000
    reply_bytes: int = 64_000


SHARED = ("/lib", "/lib64", "/usr/lib", "/usr/lib64", "/usr/share/zoneinfo", "/etc/ld.so.cache")
DEVICES = ("/dev/null", "/dev/zero", "/dev/urandom", "/dev/random")


def standard_folders() -> list[str]:
    """The folders of the standard library and of its compiled part."""
    return [os.path.dirname(os.__file__), *(p for p in sys.path if p.endswith("lib-dynload"))]
