"""Starting, watching and ending a jailed process, with or without namespaces of its own."""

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

from pymw_bridge.interpreter.native import bubblewrap, workdir
from pymw_bridge.interpreter.native.layers import FIRST_USER, USERS
from pymw_bridge.interpreter.native.limits import MEGABYTE, ProcessLimits
from pymw_bridge.interpreter.native.lockdown import Walls

BOOT_SECONDS = 30.0
LAST_BREATH = 5.0  # seconds: between the end of its pipe and its own, on a busy machine
BRIDGE = Path(__file__).resolve().parents[2]
_PAGE = 4096
_SIGNALLED = 128  # bubblewrap's exit code for a process that a signal ended, plus the signal
_APART = ("pid", "net", "mnt", "ipc", "uts", "cgroup")
# Behind it: two descriptors, walls, the program's module, where modules are until the walls close,
# and the descriptor for notes.
_START = (
    "import sys; sys.path[:0] = sys.argv[5].split(':'); "
    "from pymw_bridge.interpreter.native import jail_main; jail_main.main()"
)
# -P -s -S: nothing is importable but the library; -B: nothing is written into it.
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


class NotStarted(Exception):
    """The process did not come so far as to be shut in."""


class NotIsolated(Exception):
    """A layer of the jail failed; the text is a clause saying which. Nothing foreign has run."""


class TooFull(Exception):
    """The process has filled its folder beyond its limits."""


@dataclass(frozen=True)
class Program:
    """What runs in the jail: a ``module`` (see `inside`), to be found in one of ``packages``.

    Packages are folders (or single files) that can be imported until the walls close; the one that
    shuts the process in need not be named.
    """

    module: str
    packages: tuple[Path, ...]

    @property
    def roots(self) -> tuple[Path, ...]:
        """All packages, also the one that shuts the process in."""
        return (BRIDGE, *(package for package in self.packages if package != BRIDGE))


class JailedProcess:
    """The process of a `Cell`, which says what the parameters mean. ``pipes`` are its ends.

    In namespaces of its own its folder is memory, which vanishes with it. Without, ``folder`` is a
    private one of this machine.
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
        self.folder = None if "namespaces" in layers else workdir.make()
        self._info, info = os.pipe()
        try:
            self.popen = self._start(pipes, info)
        except BaseException:
            self._forget()
            raise
        finally:
            os.close(info)
        self.number = self.popen.pid

    def _start(self, pipes: tuple[int, int, int], info: int) -> subprocess.Popen[bytes]:
        home = str(self.folder or bubblewrap.HOME)
        user = FIRST_USER + secrets.randbelow(USERS) if self._becomes_another() else None
        if self.folder is None:
            room = bubblewrap.Room(self._program.roots, self._packages, self._allowed.folder_bytes)
            python = bubblewrap.command(room, info)
            programs, packages, parent = bubblewrap.PROGRAMS, bubblewrap.PACKAGES, 0
        else:
            if user is not None:
                os.chown(self.folder, user, user)
            python = [os.path.realpath(sys.executable)]
            programs = ":".join({str(package.parent): None for package in self._program.roots})
            packages, parent = str(self._packages), os.getpid()
        own = packages if self._packages is not None else None
        walls = Walls(self._layers, home, self._allowed, parent, user, own)
        requests, replies, notes = map(str, pipes)
        behind = [requests, replies, json.dumps(asdict(walls)), self._program.module, programs]
        return subprocess.Popen(  # noqa: S603 - our own program and arguments
            [*python, *_OPTIONS, *behind, notes],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            bufsize=0,
            cwd=self.folder or "/",
            env={**bubblewrap.environment(), **_ENVIRONMENT, "HOME": home, "TMPDIR": home},
            pass_fds=(*pipes, info) if self.folder is None else pipes,
            start_new_session=True,
        )

    def _becomes_another(self) -> bool:
        return os.geteuid() == 0 and "user" in self._layers

    def find(self) -> int:
        """Its number, once it is there; raises NotStarted."""
        if self.folder is None:
            self.number = self._number_in_namespace()
            try:
                self._handle = os.pidfd_open(self.number)
                parent = int(_status(self.number)["PPid"])
            except OSError as error:
                raise NotStarted from error
            if parent != self.popen.pid:
                raise NotStarted
        return self.number

    def _number_in_namespace(self) -> int:
        """What bubblewrap says of it, once it has made it."""
        text, end = b"", monotonic() + BOOT_SECONDS
        told = select.poll()
        told.register(self._info, select.POLLIN)
        while told.poll(max(end - monotonic(), 0) * 1000) and (piece := os.read(self._info, _PAGE)):
            text += piece
        try:
            return int(json.loads(text)["child-pid"])
        except (ValueError, KeyError, TypeError) as error:
            raise NotStarted from error

    def inspect(self) -> None:
        """Look from outside whether it is shut in, and take hold of its folder; or NotIsolated."""
        if self.folder is not None:
            return
        try:
            open_walls = [*_shared_namespaces(self.number), *self._open_walls()]
            self._mounted = os.open(f"/proc/{self.number}/root{bubblewrap.HOME}", os.O_PATH)
        except OSError as error:
            raise NotIsolated(
                f"the isolation of the process cannot be verified: {error.strerror}"
            ) from error
        if open_walls:
            raise NotIsolated(", ".join(open_walls))

    def _open_walls(self) -> Iterator[str]:
        status = _status(self.number)
        if int(status["CapEff"], 16) or int(status["CapPrm"], 16) or status["NoNewPrivs"] != "1":
            yield "the process has privileges or can gain them"
        if int(status["Uid"].split()[0]) == 0:
            yield "the process is running as root"
        if status["Seccomp"] != "2" and "seccomp" in self._layers:
            yield "the process has no system call filter (seccomp)"

    def watch(self) -> None:
        """Raise TooFull if there is more in its folder than its limits allow."""
        if self.folder is not None:
            full = workdir.too_full(self.folder, self._allowed)
        elif self._mounted >= 0:  # its bytes are bounded by the mount; memory for names is not
            there = os.fstatvfs(self._mounted)
            full = there.f_files - there.f_ffree > self._allowed.folder_entries
        else:
            return
        if full:
            raise TooFull(
                f"It made more than {self._limits.folder_entries} files or folders, or wrote more "
                f"than {self._limits.folder_bytes // MEGABYTE} MB."
            )

    def signal(self, number: signal.Signals) -> None:
        """Send it a signal, if it is there."""
        if self._handle < 0:
            self.popen.send_signal(number)
            return
        with contextlib.suppress(ProcessLookupError):
            signal.pidfd_send_signal(self._handle, number)

    def exit_code(self) -> int | None:
        """How it ended (a signal is negative), or None if it still lives after `LAST_BREATH`."""
        try:
            code = self.popen.wait(timeout=LAST_BREATH)
        except subprocess.TimeoutExpired:
            return None
        return _SIGNALLED - code if code > _SIGNALLED else code

    def end(self) -> None:
        """Kill it, and wait for that. It can have started no others that would live on."""
        # The first process of its namespace: all others in there die with it.
        self.signal(signal.SIGKILL)
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.popen.wait(timeout=BOOT_SECONDS)
        self.popen.kill()
        self.popen.wait()
        self._forget()

    def _forget(self) -> None:
        for descriptor in (self._info, self._handle, self._mounted):
            if descriptor >= 0:
                os.close(descriptor)
        if self.folder is not None:
            workdir.clear(self.folder)


def _shared_namespaces(process: int) -> Iterator[str]:
    for name in (*_APART, *(["user"] if os.geteuid() != 0 else [])):
        ours, its = (os.readlink(f"/proc/{it}/ns/{name}") for it in (os.getpid(), process))
        if ours == its:
            yield f"the process shares the {name} namespace with its parent"


def _status(process: int) -> dict[str, str]:
    """What /proc says of a process, by the names of the kernel."""
    lines = Path(f"/proc/{process}/status").read_text().splitlines()
    return {name: value.strip() for name, _, value in (line.partition(":") for line in lines)}
