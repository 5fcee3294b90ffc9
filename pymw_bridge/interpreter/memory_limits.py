"""Whether this process may have the memory that guests are promised.

A guest to which the system refuses memory sees the same as one that has used up its own: it would
be blamed for this machine. So there is no guest where the system may refuse.
"""

from __future__ import annotations

from pathlib import Path

_OVERCOMMIT = Path("/proc/sys/vm/overcommit_memory")
_NEVER_BEYOND_WHAT_THERE_IS = "2"


def unfit() -> str | None:
    """What limits the memory of this process, as a sentence with what to do; None if nothing."""
    try:
        import resource
    except ImportError:  # not a Unix
        return None
    for name, option in ((resource.RLIMIT_AS, "-v"), (resource.RLIMIT_DATA, "-d")):
        if resource.getrlimit(name)[0] != resource.RLIM_INFINITY:
            return (
                f"this process has a memory limit (ulimit {option}), so a team could be blamed"
                f" when the process runs out of memory. Run `ulimit {option} unlimited` before"
                " starting it."
            )
    if _read(_OVERCOMMIT) == _NEVER_BEYOND_WHAT_THERE_IS:
        return (
            "memory overcommit is disabled on this system (vm.overcommit_memory is 2), so a team"
            " could be blamed when the system refuses memory. Set vm.overcommit_memory to 0."
        )
    return None


def _read(path: Path) -> str:
    try:
        return path.read_text("ascii").strip()
    except (OSError, ValueError):
        return ""
