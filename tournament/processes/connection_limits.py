"""The number of open connections that a web process allows, and the file descriptors for them."""

from __future__ import annotations

import resource
from contextlib import suppress

MAX_CONNECTIONS = 10_000
"""Open connections per process. A browser opens up to six while it loads a page."""
FILES_PER_THREAD = 4
"""File descriptors reserved for a request's database connection and files."""


def raise_open_file_limit(wanted: int) -> None:
    """Raise the soft limit on open files, often only 1,024, to `wanted` or the hard limit."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    if soft != resource.RLIM_INFINITY and soft < wanted:
        possible = wanted if hard == resource.RLIM_INFINITY else min(wanted, hard)
        with suppress(ValueError, OSError):  # macOS has a lower limit than it reports
            resource.setrlimit(resource.RLIMIT_NOFILE, (possible, hard))


def connection_limit() -> int:
    """Return how many connections a process may accept, allowing two file descriptors for each."""
    files, _ = resource.getrlimit(resource.RLIMIT_NOFILE)
    if files == resource.RLIM_INFINITY:
        return MAX_CONNECTIONS
    return min(MAX_CONNECTIONS, files // 2)


def reserved_files(threads: int) -> int:
    return 64 + FILES_PER_THREAD * threads
