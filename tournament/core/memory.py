"""The number of matches that fit into the server's memory if every team uses its whole limit."""

from __future__ import annotations

from pathlib import Path

from django.conf import settings

from pymw_bridge.interpreter import control_groups
from tournament.core.cpu_affinity import core_count

_MIB = 1 << 20
PER_MATCH = 560 * _MIB
"""Two guests, and the process that runs them."""
FOR_SITE = 750 * _MIB
"""The web server under load, the master, the background worker and their idle processes."""
FOR_OTHERS = 750 * _MIB
"""MySQL, the proxy and the system, which a container's limit does not include."""
_MEMINFO = Path("/proc/meminfo")


def live_matches() -> int:
    """Return how many matches and checks may be running or paused at once. It can be 0."""
    total = int(_MEMINFO.read_text("ascii").split()[1]) * 1024  # The first line is MemTotal, in kB.
    usable = min(total - FOR_OTHERS, control_groups.memory_limit() or total) - FOR_SITE
    return max(0, usable // PER_MATCH)


def match_workers() -> int:
    """Return the number of matches to play at once: `MATCH_WORKERS`, if that is set.

    The default is one per core, limited by the memory that submission checks leave free.
    """
    fitting = max(1, live_matches() - settings.WORKER_PROCESSES)
    return int(settings.MATCH_WORKERS or min(core_count(), fitting))


def lab_processes() -> int:
    """Return how many matches a lab machine may run at once, leaving memory for its own users."""
    return max(1, min(core_count(), live_matches()))
