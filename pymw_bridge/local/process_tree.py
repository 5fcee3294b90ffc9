"""Helpers to kill a process together with all its descendants."""

from __future__ import annotations

import os
import signal

# A tree that still grows after this many passes is forking faster than it can be listed.
_MAX_SCANS = 5


def _parents() -> dict[int, int]:
    """Map the PID of every visible process to its parent's PID. Return {} without /proc."""
    parents = {}
    try:
        names = os.listdir("/proc")
    except OSError:
        return {}
    for name in names:
        if not name.isdigit():
            continue
        try:
            with open(f"/proc/{name}/stat", "rb") as stat:
                fields = stat.read().rpartition(b")")[2].split()
        except OSError:
            continue  # The process exited during the scan.
        parents[int(name)] = int(fields[1])
    return parents


def descendants(root: int) -> list[int]:
    """Return the PIDs of a process's living descendants, in breadth-first order."""
    children: dict[int, list[int]] = {}
    for pid, parent in _parents().items():
        children.setdefault(parent, []).append(pid)
    found: list[int] = []
    queue = [root]
    while queue:
        below = children.get(queue.pop(0), [])
        found += below
        queue += below
    return found


def _send_signal(pid: int, number: signal.Signals) -> None:
    try:
        os.kill(pid, number)
    except ProcessLookupError, PermissionError:
        return  # The process has exited or belongs to another user.


def kill_group(leader: int) -> None:
    """Kill the process group of `leader`.

    The leader must be a child that has not been reaped, so that its PID cannot have been reused.
    """
    try:
        os.killpg(leader, signal.SIGKILL)
    except ProcessLookupError, PermissionError:
        return


def kill_descendants(root: int) -> None:
    """Kill all descendants of `root`, including those that have started their own sessions.

    Each process is suspended before the next scan, so that it cannot escape by forking.
    """
    stopped: set[int] = set()
    for _ in range(_MAX_SCANS):
        new = [pid for pid in descendants(root) if pid not in stopped]
        if not new:
            break
        for pid in new:
            _send_signal(pid, signal.SIGSTOP)
        stopped.update(new)
    for pid in stopped:
        _send_signal(pid, signal.SIGKILL)


def kill_tree(root: int) -> None:
    """Kill a child process that leads its own process group, and all its descendants.

    The caller must not have reaped the child yet, and must reap it afterwards.
    """
    _send_signal(root, signal.SIGSTOP)
    kill_descendants(root)
    kill_group(root)
    _send_signal(root, signal.SIGKILL)
