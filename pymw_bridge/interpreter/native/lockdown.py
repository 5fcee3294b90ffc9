"""The jail from inside: what its process does to itself before it loads foreign code.

Bubblewrap has already taken the rest of the machine out of sight, if that was asked for; here come
limits, a user that is nobody, Landlock and the list of allowed system calls. Each layer that is
asked for is in force, or nothing runs.
"""

from __future__ import annotations

import ctypes
import os
import platform
import resource
import signal
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from pymw_bridge.interpreter.native import landlock, limits, seccomp, syscalls
from pymw_bridge.interpreter.native.limits import ProcessLimits

_SET_DEATH_SIGNAL, _SET_DUMPABLE, _NO_NEW_PRIVILEGES = 1, 4, 38


class JailError(Exception):
    """The process could not be shut in; it must not go on."""


@dataclass(frozen=True)
class Walls:
    """How a process shuts itself in.

    ``layers`` are names of `layers.LAYERS`. ``parent`` is the number of the process that started
    it, as it sees that: 0 from within a namespace of its own. ``user`` is whom to become when
    started by root, else None; ``packages`` is a folder to read beside the library.
    """

    layers: tuple[str, ...]
    folder: str
    limits: ProcessLimits
    parent: int
    user: int | None = None
    packages: str | None = None


def enter(walls: Walls) -> None:
    """Shut the process in; raises JailError."""
    if "namespaces" in walls.layers and os.getpid() != 1:
        raise JailError("the process is not in its own PID namespace")
    try:
        _enter(walls)
    except OSError as error:
        raise JailError(f"{error.strerror or error}") from error


def _enter(walls: Walls) -> None:
    ruleset = _ruleset(walls) if "landlock" in walls.layers else None
    if "limits" in walls.layers:
        _limit(walls.limits)
    if walls.user is not None:
        if "namespaces" not in walls.layers:
            _keep_open(filter(None, [*limits.standard_folders(), walls.packages]))
        _become(walls.user)
    if sys.platform == "linux":
        _settle(walls.parent)
    if "user" in walls.layers and os.geteuid() == 0:
        raise JailError("the process is still running as root")
    if ruleset is not None:
        landlock.restrict(ruleset)
    if "seccomp" in walls.layers:
        seccomp.restrict(syscalls.program(platform.machine()))


def _ruleset(walls: Walls) -> int:
    if landlock.version() == 0:
        raise JailError("the kernel does not support Landlock")
    return landlock.build(_allowed(walls))


def _allowed(walls: Walls) -> Iterator[landlock.Allowed]:
    yield landlock.Allowed(walls.folder, landlock.PRIVATE)
    readable = (*limits.standard_folders(), *limits.SHARED, *filter(None, [walls.packages]))
    for path in readable:
        yield landlock.Allowed(path, landlock.READ)
    for path in limits.DEVICES:
        yield landlock.Allowed(path, landlock.READ | landlock.WRITE_FILE)


def _limit(limits: ProcessLimits) -> None:
    """Lower the limits of this process, where they are not lower already."""
    for name, value in (
        ("RLIMIT_AS", limits.memory),
        ("RLIMIT_CPU", limits.cpu_seconds),
        ("RLIMIT_FSIZE", limits.file_bytes),
        ("RLIMIT_NOFILE", limits.open_files),
        ("RLIMIT_NPROC", 0),
        ("RLIMIT_CORE", 0),
    ):
        try:
            what = getattr(resource, name)
            _, hard = resource.getrlimit(what)
            wanted = value if hard == resource.RLIM_INFINITY else min(value, hard)
            resource.setrlimit(what, (wanted, wanted))
        except (AttributeError, ValueError, OSError) as error:
            raise JailError(f"this system cannot apply the resource limit {name}") from error


def _keep_open(folders: Iterator[str]) -> None:
    """Import by descriptor from now on: the new user may not be able to walk to the library.

    (Python often lives in a home directory that only its owner may enter.) The magic links in
    /proc lead to the open folder itself, so nothing on the way is asked again.
    """
    if not os.path.isdir("/proc/self/fd"):
        return
    places: list[Any] = [getattr(module, "__path__", None) for module in sys.modules.values()]
    for folder in folders:
        opened = f"/proc/self/fd/{os.open(folder, os.O_PATH)}"
        for place in [sys.path, *places]:
            if isinstance(place, list):
                place[:] = [
                    opened + path[len(folder) :] if f"{path}/".startswith(f"{folder}/") else path
                    for path in place
                ]
    sys.path_importer_cache.clear()


def _become(user: int) -> None:
    """Another user for good: root changes all its identities at once."""
    os.setgroups([])
    os.setgid(user)
    os.setuid(user)


def _settle(parent: int) -> None:
    """Settings that a change of user resets: no new privileges, and die with the parent."""
    prctl = ctypes.CDLL(None, use_errno=True).prctl
    for option, value in (
        (_NO_NEW_PRIVILEGES, 1),
        (_SET_DUMPABLE, 0),
        (_SET_DEATH_SIGNAL, int(signal.SIGKILL)),
    ):
        if prctl(option, value, 0, 0, 0):
            raise OSError(ctypes.get_errno(), f"prctl {option} failed")
    if os.getppid() != parent:
        raise JailError("the parent process has exited")
