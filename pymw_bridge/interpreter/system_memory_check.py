"""Checks that the operating system will grant this process the memory promised to guests.

To a guest, memory that the system denies looks the same as reaching its own limit, so the guest
would be blamed for a problem of the machine. Guests are therefore not run where the system may deny
memory.
"""

from __future__ import annotations

import sys
from pathlib import Path

_OVERCOMMIT = Path("/proc/sys/vm/overcommit_memory")
_OVERCOMMIT_DISABLED = "2"


def find_memory_limit() -> str | None:
    """Return a message, with a remedy, if the system limits this process's memory, or else None."""
    if sys.platform == "win32":
        return None
    import resource

    for name, option in ((resource.RLIMIT_AS, "-v"), (resource.RLIMIT_DATA, "-d")):
        if resource.getrlimit(name)[0] != resource.RLIM_INFINITY:
            return (
                f"this process has a memory limit (ulimit {option}), so a team could be blamed"
                f" when the process runs out of memory. Run `ulimit {option} unlimited` before"
                " starting it."
            )
    if _read(_OVERCOMMIT) == _OVERCOMMIT_DISABLED:
        return (
            "memory overcommit is disabled on this system (vm.overcommit_memory is 2), so a team"
            " could be blamed when the system refuses memory. Set vm.overcommit_memory to 0."
        )
    return None


def _read(path: Path) -> str:
    try:
        return path.read_text("ascii").strip()
    except OSError, ValueError:
        return ""
