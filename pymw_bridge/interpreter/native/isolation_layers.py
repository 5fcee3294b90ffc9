"""The isolation layers of the native jail, and checks for which of them this machine supports."""

from __future__ import annotations

import os
import sys
from pathlib import Path

from pymw_bridge.interpreter.native import bubblewrap, landlock, seccomp

LAYERS = ("namespaces", "limits", "user", "landlock", "seccomp")
# The range of user IDs for jailed processes that root starts, so that each runs as an otherwise
# unused user. It is above the IDs that distributions and container managers assign, and below
# 2**31.
FIRST_USER, USERS = 1_900_000_000, 4_000_000
_USERS = "spare user IDs for sandboxed processes (this container maps only a few)"
_LANDLOCK = "Landlock (Linux 5.13 or later, with Landlock enabled)"
_SECCOMP = "seccomp filter support on x86_64 or aarch64"
_CLOCK = "per-process CPU time statistics (/proc/PID/schedstat)"


def missing_layers() -> dict[str, str]:
    """Return a description of each requirement for process isolation that this machine lacks.

    The keys are names from `LAYERS`, or "clock" if the kernel provides no per-process CPU
    statistics. This function starts bubblewrap once, which takes about ten milliseconds.
    """
    if not sys.platform.startswith("linux"):
        return dict.fromkeys(("namespaces", "landlock", "seccomp"), "Linux")
    lacking = {
        "namespaces": _missing_namespaces(),
        "user": None if _has_users() else _USERS,
        "landlock": None if landlock.version() else _LANDLOCK,
        "seccomp": None if seccomp.available() else _SECCOMP,
        "clock": None if os.path.exists("/proc/self/schedstat") else _CLOCK,
    }
    return {layer: clause for layer, clause in lacking.items() if clause is not None}


def available_layers() -> tuple[str, ...]:
    """Return the isolation layers that this machine supports. "limits" is always included."""
    missing = missing_layers()
    return tuple(layer for layer in LAYERS if layer not in missing)


def _missing_namespaces() -> str | None:
    if bubblewrap.find() is None:
        return "bubblewrap 0.7 or later (Debian package: bubblewrap)"
    error = bubblewrap.probe_error()
    return (
        None if error is None else f"permission to create namespaces (bubblewrap reported: {error})"
    )


def _has_users() -> bool:
    """Return False if we run as root but cannot switch to the jail's range of user IDs.

    Some containers map only a few user IDs.
    """
    try:
        first, _, count = Path("/proc/self/uid_map").read_text().split()[:3]
    except OSError:  # The kernel has no user namespaces.
        return True
    return os.geteuid() != 0 or int(first) + int(count) >= FIRST_USER + USERS
