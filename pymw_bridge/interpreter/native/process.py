"""Starts, monitors and kills a jailed process, with or without its own Linux namespaces."""

from __future__ import annotations

import contextlib
import json
import os
import secrets
import select
import signal
import subprocess
import sys
from collections.abc import Iterator, Mapping
from dataclasses import asdict, dataclass, replace
from pathlib import Path, PurePath
from time import monotonic

from pymw_bridge import linux
from pymw_bridge.interpreter.native import bubblewrap, workdir
from pymw_bridge.interpreter.native.isolation_layers import FIRST_USER, USERS
from pymw_bridge.interpreter.native.limits import MEGABYTE, ProcessLimits
from pymw_bridge.interpreter.native.lockdown import Lockdown

BOOT_SECONDS = 30.0
# Seconds that a process may take to exit after closing its pipe, on a busy machine.
EXIT_TIMEOUT = 5.0
BRIDGE = Path(__file__).resolve().parents[2]
_PAGE = 4096
# When a signal kills the process, bubblewrap exits with 128 plus the signal number.
_SIGNALLED = 128
_REQUIRED_NAMESPACES = ("pid", "net", "mnt", "ipc", "uts", "cgroup")
# The arguments are the request and reply descriptors, the lockdown settings, the program's module,
# the import path to use until the lockdown, and the descriptor for notes.
_START = (
    "import sys; sys.path[:0] = sys.argv[5].split(':'); "
    "from pymw_bridge.interpreter.native import jail_main; jail_main.main()"
)
# With -P -s -S, only the standard library is importable. -B prevents writing bytecode to it.
_OPTIONS = ("-P", "-s", "-S", "-B", "-c", _START)
_ENVIRONMENT = {
    "LC_ALL": "C.UTF-8",
    "TZ": "UTC",
    "PYTHONUTF8": "1",
    "PYTHONHASHSEED": "0",
    "OPENBLAS_NUM_THREADS": "1",
    "OMP_NUM_THREADS": "1",
    "MKL_NUM_THREADS": "1",
}
_PACKAGE_ENVIRONMENT = {
    # Code that asks for more threads, as with `n_jobs=-1`, then runs on one instead of failing.
    "OMP_THREAD_LIMIT": "1",
    "JOBLIB_MULTIPROCESSING": "0",
    # Keras's default backend, TensorFlow, needs threads.
    "KERAS_BACKEND": "torch",
    # The jail has no /etc/passwd in which `getpass.getuser` could look up the name.
    "USER": "agent",
}
_FOLDER_CHECK_SECONDS = 0.5


class NotStarted(Exception):
    """The jailed process exited or stopped responding before it had isolated itself."""


class NotIsolated(Exception):
    """An isolation layer of the jail failed, so no untrusted code was run.

    The message is a clause that describes the failure.
    """


class TooFull(Exception):
    """The jailed process has exceeded the size or entry limit of its working directory."""


@dataclass(frozen=True)
class Program:
    """The code to run in the jail: a `module` (see `jail_main`) in one of `packages`.

    `packages` are folders or single files. The jailed process can import them only until it
    isolates itself. `pymw_bridge` is always included and need not be listed.
    """

    module: str
    packages: tuple[Path, ...]

    @property
    def roots(self) -> tuple[Path, ...]:
        """The paths of all packages that the jailed process needs, starting with `pymw_bridge`."""
        return (BRIDGE, *(package for package in self.packages if package != BRIDGE))


class JailedProcess:
    """The operating system process that a `JailClient` controls. See that class for the parameters.

    `pipes` are the child's ends of three pipes: for requests, for replies and for side-channel text
    (notes).

    If `layers` includes "namespaces", the working directory is a tmpfs that disappears with the
    process, and the attribute `folder` is None. Otherwise the working directory is `folder`, a
    private temporary folder on the host system.
    """

    def __init__(
        self,
        program: Program,
        files: Mapping[str, bytes],
        limits: ProcessLimits,
        layers: tuple[str, ...],
        packages: Path | None,
        pipes: tuple[int, int, int],
    ) -> None:
        self._program, self._packages, self._layers = program, packages, layers
        self._limits = limits
        names = {path for name in files for path in (PurePath(name), *PurePath(name).parents)}
        pages = len(names) + sum(-(-len(content) // _PAGE) for content in files.values())
        self._allowed = replace(
            limits,
            file_bytes=max([limits.file_bytes, *map(len, files.values())]),
            folder_bytes=limits.folder_bytes + _PAGE * pages,
            folder_entries=limits.folder_entries + len(names),
        )
        self._handle = self._mounted = -1
        self._folder_checked = monotonic()
        self.folder = None if "namespaces" in layers else workdir.make()
        self._info, info = os.pipe()
        cpu_info = None
        try:
            if packages is not None and self.folder is None:
                cpu_info = bubblewrap.open_cpu_info()
            self.popen = self._start(pipes, info, cpu_info)
        except BaseException:
            self._release()
            raise
        finally:
            os.close(info)
            if cpu_info is not None:
                os.close(cpu_info)
        self.number = self.popen.pid

    def _start(
        self, pipes: tuple[int, int, int], info: int, cpu_info: int | None
    ) -> subprocess.Popen[bytes]:
        home = str(self.folder or bubblewrap.HOME)
        user = FIRST_USER + secrets.randbelow(USERS) if self._switches_user() else None
        if self.folder is None:
            mounts = bubblewrap.Mounts(
                self._program.roots, self._packages, self._allowed.folder_bytes, cpu_info
            )
            python = bubblewrap.command(mounts, info)
            programs, packages, parent = bubblewrap.PROGRAMS, bubblewrap.PACKAGES, 0
        else:
            if user is not None:
                os.chown(self.folder, user, user)
            python = [os.path.realpath(sys.executable)]
            programs = ":".join({str(package.parent): None for package in self._program.roots})
            packages, parent = str(self._packages), os.getpid()
        packages_path = packages if self._packages is not None else None
        lockdown = Lockdown(self._layers, home, self._allowed, parent, user, packages_path)
        requests, replies, notes = map(str, pipes)
        arguments = [
            requests,
            replies,
            json.dumps(asdict(lockdown)),
            self._program.module,
            programs,
        ]
        environment = {**_ENVIRONMENT, **(_PACKAGE_ENVIRONMENT if self._packages else {})}
        for_bubblewrap = [info] if cpu_info is None else [info, cpu_info]
        return subprocess.Popen(  # noqa: S603 - our own program and arguments
            [*python, *_OPTIONS, *arguments, notes],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            bufsize=0,
            cwd=self.folder or "/",
            env={**bubblewrap.environment(), **environment, "HOME": home, "TMPDIR": home},
            pass_fds=(*pipes, *for_bubblewrap) if self.folder is None else pipes,
            start_new_session=True,
        )

    def _switches_user(self) -> bool:
        return os.geteuid() == 0 and "user" in self._layers

    def find(self) -> int:
        """Wait for the process to start and return its PID, or raise `NotStarted`."""
        if self.folder is None:
            self.number = self._read_child_pid()
            try:
                self._handle = linux.pidfd_open(self.number)
                parent = int(_status(self.number)["PPid"])
            except OSError as error:
                raise NotStarted from error
            if parent != self.popen.pid:
                raise NotStarted
        return self.number

    def _read_child_pid(self) -> int:
        text, end = b"", monotonic() + BOOT_SECONDS
        poller = select.poll()
        poller.register(self._info, select.POLLIN)
        while poller.poll(max(end - monotonic(), 0) * 1000) and (
            piece := os.read(self._info, _PAGE)
        ):
            text += piece
        try:
            return int(json.loads(text)["child-pid"])
        except (ValueError, KeyError, TypeError) as error:
            raise NotStarted from error

    def inspect(self) -> None:
        """Verify the isolation from outside, and open the working directory for size checks.

        Raises `NotIsolated` if a check fails. Does nothing for a process without namespaces.
        """
        if self.folder is not None:
            return
        try:
            problems = [*_shared_namespaces(self.number), *self._isolation_problems()]
            self._mounted = os.open(f"/proc/{self.number}/root{bubblewrap.HOME}", os.O_PATH)
        except OSError as error:
            raise NotIsolated(
                f"the isolation of the process cannot be verified: {error.strerror}"
            ) from error
        if problems:
            raise NotIsolated(", ".join(problems))

    def _isolation_problems(self) -> Iterator[str]:
        status = _status(self.number)
        if int(status["CapEff"], 16) or int(status["CapPrm"], 16) or status["NoNewPrivs"] != "1":
            yield "the process has privileges or can gain them"
        if int(status["Uid"].split()[0]) == 0:
            yield "the process is running as root"
        if status["Seccomp"] != "2" and "seccomp" in self._layers:
            yield "the process has no system call filter (seccomp)"

    def watch(self) -> None:
        """Raise `TooFull` if the process's working directory exceeds its limits."""
        if monotonic() - self._folder_checked < _FOLDER_CHECK_SECONDS:
            return
        self._folder_checked = monotonic()
        if self.folder is not None:
            full = workdir.too_full(self.folder, self._allowed)
        # The tmpfs limits the bytes, but not the memory used by directory entries.
        elif self._mounted >= 0:
            stats = os.fstatvfs(self._mounted)
            full = stats.f_files - stats.f_ffree > self._allowed.folder_entries
        else:
            return
        if full:
            raise TooFull(
                f"It made more than {self._limits.folder_entries} files or folders, or wrote more "
                f"than {self._limits.folder_bytes // MEGABYTE} MB."
            )

    def is_folder_full(self) -> bool:
        """Return True if the tmpfs has under 1 MB free, as large writes fail before it is full."""
        return self._mounted >= 0 and os.fstatvfs(self._mounted).f_bavail * _PAGE < MEGABYTE

    def signal(self, number: signal.Signals) -> None:
        """Send a signal to the jailed process, unless it has already exited."""
        if self._handle < 0:
            self.popen.send_signal(number)
            return
        with contextlib.suppress(ProcessLookupError):
            linux.pidfd_send_signal(self._handle, number)

    def exit_code(self) -> int | None:
        """Wait up to `EXIT_TIMEOUT` seconds and return the exit code, or None if still running.

        A negative code means that the process was killed by that signal.
        """
        try:
            code = self.popen.wait(timeout=EXIT_TIMEOUT)
        except subprocess.TimeoutExpired:
            return None
        return _SIGNALLED - code if code > _SIGNALLED else code

    def end(self) -> None:
        """Kill the process, wait for it and free its resources. No child process can survive it."""
        # The process is PID 1 in its namespace, so all other processes there die with it.
        self.signal(signal.SIGKILL)
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.popen.wait(timeout=BOOT_SECONDS)
        self.popen.kill()
        self.popen.wait()
        self._release()

    def _release(self) -> None:
        for descriptor in (self._info, self._handle, self._mounted):
            if descriptor >= 0:
                os.close(descriptor)
        if self.folder is not None:
            workdir.clear(self.folder)


def _shared_namespaces(process: int) -> Iterator[str]:
    for name in (*_REQUIRED_NAMESPACES, *(["user"] if os.geteuid() != 0 else [])):
        ours, its = (os.readlink(f"/proc/{it}/ns/{name}") for it in (os.getpid(), process))
        if ours == its:
            yield f"the process shares the {name} namespace with its parent"


def _status(process: int) -> dict[str, str]:
    lines = Path(f"/proc/{process}/status").read_text().splitlines()
    return {name: value.strip() for name, _, value in (line.partition(":") for line in lines)}
