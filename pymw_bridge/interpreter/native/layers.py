"""The layers of the jail, and which of them this machine has."""

from __future__ import annotations

import os
import sys
from pathlib import Path

from pymw_bridge.interpreter.native import bubblewrap, landlock, seccomp

LAYERS = ("namespaces", "limits", "user", "landlock", "seccomp")
# Above what distributions and container managers hand out, below 2**31: whom jailed processes of
# root become, each a user that nobody else is.
FIRST_USER, USERS = 1_900_000_000, 4_000_000
_USERS = "spare user IDs for sandboxed processes (this container maps only a few)"
_LANDLOCK = "Landlock (Linux 5.13 or later, with Landlock enabled)"
_SECCOMP = "seccomp filter support on x86_64 or aarch64"
_CLOCK = "per-process CPU time statistics (/proc/PID/schedstat)"


def missing_layers() -> dict[str, str]:
    """What this machine lacks for the whole jail: clauses by layers (and ``clock``).

    Starts bubblewrap once, which takes some ten milliseconds.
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


def layers_here() -> tuple[str, ...]:
    """All layers that this machine has; those of limits are everywhere."""
    missing = missing_layers()
    return tuple(layer for layer in LAYERS if layer not in missing)


def _missing_namespaces() -> str | None:
    if bubblewrap.find() is None:
        return "bubblewrap 0.7 or later (Debian package: bubblewrap)"
    refusal = bubblewrap.refusal()
    return (
        None
        if refusal is None
        else f"permission to create namespaces (bubblewrap reported: {refusal})"
    )


def _has_users() -> bool:
    """Whether root can become any user: in some containers there are only a few."""
    try:
        first, _, count = Path("/proc/self/uid_map").read_text().split()[:3]
    except OSError:  # a kernel without containers
        return True
    return os.geteuid() != 0 or int(first) + int(count) >= FIRST_USER + USERS
