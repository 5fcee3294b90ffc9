"""Keeping the threads of a web process on one processor core, and counting the site's cores.

Only one thread at a time runs Python code. If the next one waits on another core, that core must
first be woken or taken from a match, and the whole process waits meanwhile. On a busy server, this
makes the difference between milliseconds and seconds.
"""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress

from pymw_bridge.interpreter.cpus import usable_cpus

_all_cores: set[int] = set()


def core_count() -> int:
    """Return the number of cores that the site may use, even if this process is pinned to one."""
    with any_core():
        return usable_cpus()


def least_used_core(used: Sequence[int]) -> int:
    """Return the CPU core that occurs least often in `used`.

    The PID breaks ties, so that several sites on one machine choose different cores.
    """
    cores = sorted(os.sched_getaffinity(0))
    first = os.getpid() % len(cores)
    return min(cores[first:] + cores[:first], key=used.count)


def stay_on(core: int) -> None:
    """Keep this thread, and all threads and processes that it starts, on `core`."""
    _all_cores.update(os.sched_getaffinity(0))
    _move_to({core})


@contextmanager
def any_core() -> Iterator[None]:
    """Undo `stay_on` for this thread, for work that mostly runs outside Python."""
    if not _all_cores:
        yield
        return
    before = os.sched_getaffinity(0)
    _move_to(_all_cores)
    try:
        yield
    finally:
        _move_to(before)


def _move_to(cores: set[int]) -> None:
    with suppress(OSError):  # A service's system call filter may forbid this.
        os.sched_setaffinity(0, cores)
