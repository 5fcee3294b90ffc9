"""Builds the bubblewrap command that runs Python isolated from the rest of the machine.

The process gets its own PID, network, mount, IPC, UTS and cgroup namespaces, and a user namespace
unless root starts it. Its file system is read-only and contains only Python, the standard library,
shared libraries and four devices. One folder is writable; it is a tmpfs that disappears with the
process. Every namespace is mandatory, so bubblewrap fails if it cannot create one of them.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from glob import glob
from pathlib import Path

from pymw_bridge import linux
from pymw_bridge.interpreter.native import limits

HOME, PROGRAMS, PACKAGES = "/home", "/program", "/packages"
NOBODY = "65534"
NAMESPACES = ("ipc", "pid", "net", "uts", "cgroup")
_PROBE_SECONDS = 20.0
_OTHER_PACKAGES = (
    "/usr/lib/python3/dist-packages",
    "/usr/lib/python3*/site-packages",
    "/usr/local/lib/python3*/*-packages",
)


@dataclass(frozen=True)
class Mounts:
    """The files to mount in the jail.

    `programs` are the paths of the code to run, and `packages` is an optional folder of extra
    packages. `size` is the capacity of the writable folder in bytes. `cpu_info` is a descriptor
    from `open_cpu_info`.
    """

    programs: tuple[Path, ...]
    packages: Path | None
    size: int
    cpu_info: int | None = None


def find() -> str | None:
    return shutil.which("bwrap", path=f"{os.environ.get('PATH', os.defpath)}:/usr/bin")


def command(mounts: Mounts, info: int) -> list[str]:
    """Return the command that starts Python under bubblewrap. Append Python's arguments to it.

    Bubblewrap writes the jailed process's PID, as JSON, to the file descriptor `info`.
    """
    python = os.path.realpath(sys.executable)
    standard = map(os.path.realpath, limits.standard_folders())  # where that file looks for them
    readable = [*limits.SHARED, *standard, python, *limits.own_libraries()]
    readable += limits.own_time_zones()
    return [
        *_base_command(),
        *("--info-fd", str(info)),
        *_folders([*readable, *limits.DEVICES, f"{PROGRAMS}/x"]),
        *_read_only(readable),
        *_hide_packages(),
        *_devices(),
        *_programs(mounts),
        *_cpu_info(mounts.cpu_info),
        *_writable(HOME, mounts.size),
        *("--remount-ro", "/", "--chdir", HOME, "--", python),
    ]


def open_cpu_info() -> int:
    """Return a file descriptor for the jail's `/proc/cpuinfo`, a fixed copy with one processor.

    The real file would show how busy the machine's other processors are.
    """
    first = Path(limits.CPU_INFO).read_bytes().partition(b"\n\n")[0]
    descriptor = linux.memfd_create("cpuinfo")
    os.pwrite(descriptor, first + b"\n\n", 0)
    return descriptor


def environment() -> dict[str, str]:
    """Return the environment variables that the jailed Python needs to find its shared library."""
    libraries = limits.own_libraries()
    return {"LD_LIBRARY_PATH": os.path.dirname(libraries[0])} if libraries else {}


def probe_error() -> str | None:
    """Try to start bubblewrap, and return its error message, or None if it works."""
    probe = [*_base_command(), "--ro-bind", "/", "/", *_writable("/tmp", 4096), "--", "true"]  # noqa: S108
    try:
        done = subprocess.run(  # noqa: S603 - our own program and arguments
            probe, capture_output=True, text=True, timeout=_PROBE_SECONDS, check=False, cwd="/"
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        return str(error)
    return None if done.returncode == 0 else done.stderr.strip()[-200:] or "no reason given"


def _base_command() -> list[str]:
    """Return the start of the `bwrap` command, with all namespaces and minimal privileges.

    When root starts the jail, the process begins as root with only the capabilities to change its
    user and group, which it does immediately. A user namespace is not used then, because the
    process would still count as root when accessing the host's files.
    """
    if os.geteuid() == 0:
        user = ["--cap-drop", "ALL", "--cap-add", "CAP_SETUID", "--cap-add", "CAP_SETGID"]
    else:
        user = ["--unshare-user", "--uid", NOBODY, "--gid", NOBODY]
    namespaces = [f"--unshare-{name}" for name in NAMESPACES]
    options = ["--die-with-parent", "--new-session", "--as-pid-1", "--hostname", "jail"]
    return [find() or "bwrap", *user, *namespaces, *options]


def _folders(paths: Iterable[str]) -> Iterator[str]:
    """Yield the arguments that create the parent folders of all paths with mode 0755.

    Folders that bubblewrap creates implicitly are accessible only to their owner.
    """
    parents = {parent for path in paths for parent in Path(path).parents}
    for folder in sorted(parents - {Path("/")}):
        yield from ("--perms", "0755", "--dir", str(folder))


def _read_only(paths: Iterable[str]) -> Iterator[str]:
    for path in paths:
        if os.path.islink(path):
            yield from ("--symlink", os.readlink(path), path)
        elif os.path.exists(path):
            yield from ("--ro-bind", path, path)


def _hide_packages() -> Iterator[str]:
    """Yield the arguments that hide the host's installed Python packages behind empty mounts."""
    library = os.path.realpath(os.path.dirname(os.__file__))
    patterns = [f"{library}/*-packages"]
    patterns += [p for p in _OTHER_PACKAGES if p.startswith((*limits.SHARED, library))]
    for path in sorted({path for pattern in patterns for path in glob(pattern)}):
        if os.path.isdir(path) and not os.path.islink(path):
            yield from ("--tmpfs", path, "--remount-ro", path)


def _devices() -> Iterator[str]:
    for path in limits.DEVICES:
        yield from ("--dev-bind", path, path)


def _programs(mounts: Mounts) -> Iterator[str]:
    for path in mounts.programs:
        yield from ("--ro-bind", str(path), f"{PROGRAMS}/{path.name}")
    if mounts.packages is not None:
        yield from ("--ro-bind", str(mounts.packages), PACKAGES)


def _cpu_info(descriptor: int | None) -> list[str]:
    if descriptor is None:
        return []
    copy = ["--perms", "0444", "--file", str(descriptor), limits.CPU_INFO]
    return [*_folders([limits.CPU_INFO]), *copy]


def _writable(path: str, size: int) -> list[str]:
    return ["--perms", "0777", "--size", str(size), "--tmpfs", path]
