"""CPU time and memory use of process trees, read from /proc."""

from __future__ import annotations

import os
import re
from pathlib import Path

__all__ = ["cpu_seconds", "process_tree", "proportional_memory", "resident"]

_TICKS = os.sysconf("SC_CLK_TCK")
_PAGE = os.sysconf("SC_PAGE_SIZE")


def process_tree(pid: int) -> list[int]:
    """Return the IDs of a process and all its descendants, with parents before their children."""
    found = [pid]
    for each in found:
        for thread in Path(f"/proc/{each}/task").iterdir():
            found += [int(child) for child in (thread / "children").read_text("ascii").split()]
    return found


def cpu_seconds(pid: int, *, ended: bool = False) -> float:
    """Return the user and system CPU seconds of a process and its running descendants.

    With `ended`, descendants that have exited are included too.
    """
    return sum(_cpu_seconds(each, ended) for each in process_tree(pid))


def resident(pid: int) -> float:
    """Return the resident megabytes of a process and its descendants.

    Shared pages are counted once for each process.
    """
    pages = (
        int(Path(f"/proc/{each}/statm").read_text("ascii").split()[1]) for each in process_tree(pid)
    )
    return sum(pages) * _PAGE / 1e6


def proportional_memory(pid: int) -> float:
    """Return the megabytes of a process and its descendants, counting shared pages once."""
    reports = (Path(f"/proc/{each}/smaps_rollup").read_text("ascii") for each in process_tree(pid))
    return sum(int(kb) for one in reports for kb in re.findall(r"\nPss: *(\d+)", one)) * 1024 / 1e6


def _cpu_seconds(pid: int, ended: bool) -> float:
    fields = Path(f"/proc/{pid}/stat").read_text("ascii").rpartition(")")[2].split()
    return sum(map(int, fields[11 : 15 if ended else 13])) / _TICKS
