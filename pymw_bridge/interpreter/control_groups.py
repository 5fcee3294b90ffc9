"""The Linux control groups that limit this process, as in a container or a systemd service."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

_MEMBERSHIP = Path("/proc/self/cgroup")
_CGROUPS = Path("/sys/fs/cgroup")


def folders(controller: str) -> Iterator[Path]:
    """Yield the folders of this process's control groups and of their parents."""
    try:
        lines = _MEMBERSHIP.read_text("utf-8", "replace").splitlines()
    except OSError:
        return
    for line in lines:
        controllers, _, name = line.partition(":")[2].partition(":")
        if not controllers or controller in controllers.split(","):  # Version 2 names none.
            group = Path(name.lstrip("/"))
            yield from (_CGROUPS / controllers / one for one in (group, *group.parents))


def memory_limit() -> int | None:
    """Return the lowest limit in bytes, if there is one."""
    limits = []
    for folder in folders("memory"):
        for name in ("memory.max", "memory.high", "memory.limit_in_bytes"):
            with suppress(OSError, ValueError):  # "max" means no limit.
                limits.append(int((folder / name).read_text()))
    return min(limits, default=None)
