"""Tokens that identify the process that holds a lease (a time-limited claim on a background task).

A token contains the host name, the boot ID, the holder's PID and start time, and a random part. If
the holder ran on this host and has exited, its lease can be taken over immediately. A process on
another host cannot be checked, so its lease has to expire.
"""

from __future__ import annotations

import os
import secrets
import socket
from pathlib import Path

MAX_LENGTH = 200


def new_owner() -> str:
    """Return a unique token of at most `MAX_LENGTH` characters, for one lease of this process."""
    pid = os.getpid()
    return f"{_host_name()}/{_boot_id()}/{pid}/{_start_time(pid)}/{secrets.token_hex(8)}"


def is_dead(owner: str) -> bool:
    """Return True if the process in the `owner` token ran on this host and has exited."""
    try:
        host, boot, pid, started, _ = owner.split("/")
    except ValueError:
        return False
    if host != _host_name():
        return False
    return boot != _boot_id() or not pid.isdigit() or _start_time(int(pid)) != started


def is_alive_here(owner: str) -> bool:
    return owner.partition("/")[0] == _host_name() and not is_dead(owner)


def _host_name() -> str:
    return socket.gethostname()[:64].replace("/", "_")


def _boot_id() -> str:
    try:
        return Path("/proc/sys/kernel/random/boot_id").read_text("ascii")[:8]
    except OSError:
        return "unknown"


def _start_time(pid: int) -> str:
    """Return a process's start time in clock ticks since boot, or "gone" if it has exited.

    The start time distinguishes processes that were given the same PID.
    """
    try:
        fields = Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()
    except OSError:
        return "gone"
    # A zombie has exited, even though its parent has not reaped it yet.
    return "gone" if fields[0] in (b"Z", b"X") else fields[19].decode("ascii")
