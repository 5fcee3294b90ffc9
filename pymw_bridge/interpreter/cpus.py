"""The number of CPU cores that this process may use, which in a container is not the machine's."""

from __future__ import annotations

import math
import os
import sys
from collections.abc import Iterator
from pathlib import Path

_MEMBERSHIP = Path("/proc/self/cgroup")
_CGROUPS = Path("/sys/fs/cgroup")


def usable_cpus() -> int:
    """Return the number of cores, within the CPU affinity and any control group's CPU quota."""
    if sys.platform != "linux":
        return os.cpu_count() or 1
    return min([len(os.sched_getaffinity(0)), *filter(None, map(_quota, _groups()))])


def _groups() -> Iterator[Path]:
    """Yield the folders of this process's control groups and of their parents."""
    try:
        lines = _MEMBERSHIP.read_text("utf-8", "replace").splitlines()
    except OSError:
        return
    for line in lines:
        controllers, _, name = line.partition(":")[2].partition(":")
        if not controllers or "cpu" in controllers.split(","):  # Version 2 names no controllers.
            group = Path(name.lstrip("/"))
            yield from (_CGROUPS / controllers / one for one in (group, *group.parents))


def _quota(group: Path) -> int | None:
    for names in (["cpu.max"], ["cpu.cfs_quota_us", "cpu.cfs_period_us"]):
        try:
            quota, period = map(int, " ".join((group / n).read_text() for n in names).split())
        except (OSError, ValueError):  # The quota "max" means no limit.
            continue
        if quota > 0 and period > 0:
            return math.ceil(quota / period)
    return None
