"""Resource limits of a jailed process, and the host's libraries and devices that it may read."""

from __future__ import annotations

import os
import sys
import sysconfig
from dataclasses import dataclass
from glob import escape, glob

MEGABYTE = 1_000_000


@dataclass(frozen=True)
class ProcessLimits:
    """Resource limits of one jailed process, which also cannot start processes or threads.

    Packages that are imported before any untrusted code runs may use `package_memory` bytes on top
    of `memory`, and may take `import_seconds` to load. Later imports may map `library_bytes` of
    shared libraries.
    """

    memory: int = 512 * MEGABYTE
    cpu_seconds: int = 2_000
    file_bytes: int = 16 * MEGABYTE
    folder_bytes: int = 16 * MEGABYTE
    folder_entries: int = 2_000
    folder_depth: int = 40
    # Each open file may be unlinked, and then escapes the folder's size limit.
    open_files: int = 32
    output_bytes: int = 64_000
    reply_bytes: int = 64_000
    package_memory: int = 1_200 * MEGABYTE
    library_bytes: int = 1_000 * MEGABYTE
    import_seconds: int = 300


SHARED = ("/lib", "/lib64", "/usr/lib", "/usr/lib64", "/usr/share/zoneinfo", "/etc/ld.so.cache")
DEVICES = ("/dev/null", "/dev/zero", "/dev/urandom", "/dev/random")
CPU_INFO = "/proc/cpuinfo"
"""Packages may read this. Without it, torch uses no vector instructions and prints errors."""


def standard_folders() -> list[str]:
    """Return the folders of the standard library and of its compiled extension modules."""
    return [os.path.dirname(os.__file__), *(p for p in sys.path if p.endswith("lib-dynload"))]


def own_libraries() -> list[str]:
    """Return the shared libraries that come with a Python outside the system's folders.

    These are `libpython` and, in a portable build, what its extension modules need, such as zlib.
    """
    folder = os.path.realpath(os.path.join(sys.base_prefix, sys.platlibdir))
    return [] if folder in SHARED else sorted(glob(f"{escape(folder)}/lib*.so.*"))


def own_time_zones() -> list[str]:
    """Return the folders with time zones that a portable Python reads instead of the system's."""
    folders = str(sysconfig.get_config_var("TZPATH") or "").split(os.pathsep)
    return [folder for folder in folders if folder not in SHARED and os.path.isdir(folder)]
