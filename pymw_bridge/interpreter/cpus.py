"""The number of CPU cores that this process may use, which in a container is not the machine's."""

from __future__ import annotations

import math
import os
import sys
from pathlib import Path

from pymw_bridge.interpreter import control_groups


def usable_cpus() -> int:
    """Return the number of cores, within the CPU affinity and any control group's CPU quota."""
    if sys.platform != "linux":
        return os.cpu_count() or 1
    quotas = map(_quota, control_groups.folders("cpu"))
    return min([len(os.sched_getaffinity(0)), *filter(None, quotas)])


def _quota(group: Path) -> int | None:
    for names in (["cpu.max"], ["cpu.cfs_quota_us", "cpu.cfs_period_us"]):
        try:
            quota, period = map(int, " ".join((group / n).read_text() for n in names).split())
        except OSError, ValueError:  # The quota "max" means no limit.
            continue
        if quota > 0 and period > 0:
            return math.ceil(quota / period)
    return None
