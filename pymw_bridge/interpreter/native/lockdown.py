"""The restrictions that a jailed process applies to itself before it loads untrusted code.

If namespaces were requested, bubblewrap has already hidden the rest of the machine. This module
adds resource limits, an unprivileged user, Landlock and a seccomp filter. If any requested layer
cannot be applied, no untrusted code runs.

Installed packages are imported between `enter` and `finish`. They are isolated like untrusted code,
except that the process can still lower its memory limits. The final limits depend on the packages'
memory use.
"""

from __future__ import annotations

import ctypes
import os
import platform
import resource
import signal
import sys
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from pymw_bridge.interpreter.native import landlock, limits, seccomp, syscalls
from pymw_bridge.interpreter.native.limits import ProcessLimits

_SET_DEATH_SIGNAL, _SET_DUMPABLE, _NO_NEW_PRIVILEGES = 1, 4, 38


class JailError(Exception):
    """The process could not be isolated and must not continue."""


@dataclass(frozen=True)
class Lockdown:
    """The settings with which a jailed process isolates itself.

    `layers` are names from `isolation_layers.LAYERS`. `parent` is the parent's PID as the process
    sees it, which is 0 inside a PID namespace. `user` is the user ID to switch to when started by
    root, or else None. `packages` is a folder that may be read in addition to the standard library.
    """

    layers: tuple[str, ...]
    folder: str
    limits: ProcessLimits
    parent: int
    user: int | None = None
    packages: str | None = None


def enter(lockdown: Lockdown) -> None:
    """Apply the requested isolation layers, or raise `JailError`. `finish` must follow."""
    if "namespaces" in lockdown.layers and os.getpid() != 1:
        raise JailError("the process is not in its own PID namespace")
    try:
        _enter(lockdown)
    except OSError as error:
        raise JailError(f"{error.strerror or error}") from error


def finish(lockdown: Lockdown, memory_rlimits: Mapping[str, int]) -> None:
    """Apply the final memory limits, and forbid the system calls that only the set-up needs."""
    if "limits" in lockdown.layers:
        _set_rlimits(memory_rlimits)
    if "seccomp" in lockdown.layers:
        seccomp.restrict(syscalls.program(platform.machine()))


def _enter(lockdown: Lockdown) -> None:
    ruleset = _ruleset(lockdown) if "landlock" in lockdown.layers else None
    if "limits" in lockdown.layers:
        _set_rlimits(_first_rlimits(lockdown))
    if lockdown.user is not None:
        if "namespaces" not in lockdown.layers:
            _import_via_descriptors(filter(None, [*limits.standard_folders(), lockdown.packages]))
        _switch_user(lockdown.user)
    if sys.platform == "linux":
        _set_process_flags(lockdown.parent)
    if "user" in lockdown.layers and os.geteuid() == 0:
        raise JailError("the process is still running as root")
    if ruleset is not None:
        landlock.restrict(ruleset)
    if "seccomp" in lockdown.layers:
        seccomp.restrict(syscalls.program(platform.machine(), setting_up=True))


def _ruleset(lockdown: Lockdown) -> int:
    if landlock.version() == 0:
        raise JailError("the kernel does not support Landlock")
    return landlock.build(_allowed(lockdown))


def _allowed(lockdown: Lockdown) -> Iterator[landlock.Allowed]:
    yield landlock.Allowed(lockdown.folder, landlock.PRIVATE)
    for_packages = (lockdown.packages, limits.CPU_INFO) if lockdown.packages else ()
    of_python = (*limits.standard_folders(), *limits.own_libraries(), *limits.own_time_zones())
    for path in (*of_python, *limits.SHARED, *for_packages):
        yield landlock.Allowed(path, landlock.READ)
    for path in limits.DEVICES:
        # Mapping a writable /dev/zero would create shared memory; see `syscalls._mapping_rules`.
        write = 0 if path == "/dev/zero" else landlock.WRITE_FILE
        yield landlock.Allowed(path, landlock.READ | write)


def _first_rlimits(lockdown: Lockdown) -> dict[str, int]:
    limits = lockdown.limits
    memory = {"RLIMIT_DATA": limits.memory + limits.package_memory} if lockdown.packages else {}
    return {
        **memory,
        "RLIMIT_CPU": limits.cpu_seconds + (limits.import_seconds if lockdown.packages else 0),
        "RLIMIT_FSIZE": limits.file_bytes,
        "RLIMIT_NOFILE": limits.open_files,
        "RLIMIT_NPROC": 0,
        "RLIMIT_CORE": 0,
    }


def _set_rlimits(values: Mapping[str, int]) -> None:
    """Lower this process's resource limits. Hard limits that are already lower are kept."""
    for name, value in values.items():
        try:
            kind = getattr(resource, name)
            _, hard = resource.getrlimit(kind)
            wanted = value if hard == resource.RLIM_INFINITY else min(value, hard)
            resource.setrlimit(kind, (wanted, wanted))
        except (AttributeError, ValueError, OSError) as error:
            raise JailError(f"this system cannot apply the resource limit {name}") from error


def _import_via_descriptors(folders: Iterator[str]) -> None:
    """Open each of `folders`, and rewrite the import paths to reach it through `/proc/self/fd`.

    Python is often installed in a private home directory, which the jail's unprivileged user cannot
    enter. A link in `/proc/self/fd` bypasses the permissions of the parent folders, so imports
    still work after the process switches to that user.
    """
    if not os.path.isdir("/proc/self/fd"):
        return
    search_paths: list[Any] = [getattr(module, "__path__", None) for module in sys.modules.values()]
    for folder in folders:
        opened = f"/proc/self/fd/{os.open(folder, os.O_PATH)}"
        for search_path in [sys.path, *search_paths]:
            if isinstance(search_path, list):
                search_path[:] = [
                    opened + path[len(folder) :] if f"{path}/".startswith(f"{folder}/") else path
                    for path in search_path
                ]
    sys.path_importer_cache.clear()


def _switch_user(user: int) -> None:
    """Switch permanently from root to this user and group ID, and drop supplementary groups."""
    os.setgroups([])
    os.setgid(user)
    os.setuid(user)


def _set_process_flags(parent: int) -> None:
    """Forbid new privileges and core dumps, and have the process killed when its parent exits.

    Call this after switching user, which resets such settings.
    """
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
