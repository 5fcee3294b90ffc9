"""A machine that boots this computer's systemd, in namespaces and a control group of its own.

It has only loopback, and no unit but the journal. Only its own folder is writable, and systemd
lacks the capabilities to mount, load modules or change the kernel's settings.
"""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, BinaryIO

from tests.live_site import ROOT, direct_children
from tests.subprocesses import WAIT_TIMEOUT, await_gone, await_true, find_program

CHECKOUT = "/srv/contest/site"
USERS = {"root": 0, "contest": 60901, "lab": 60902}
_CAPABILITIES = ("CHOWN", "DAC_OVERRIDE", "FOWNER", "KILL", "SETGID", "SETPCAP", "SETUID")
_PATH = "/srv/bin:/usr/sbin:/usr/bin"
_UNITS = "/etc/systemd/system"
_FILES = {
    "/etc/passwd": "".join(
        f"{name}:x:{uid}:{uid}::/srv/{name}:/usr/sbin/nologin\n" for name, uid in USERS.items()
    ),
    "/etc/group": "".join(f"{name}:x:{uid}:\n" for name, uid in USERS.items()),
    "/etc/hosts": "127.0.0.1 localhost machine\n",
    "/etc/os-release": "ID=test\n",
    "/etc/pam.d/runuser": "auth sufficient pam_rootok.so\nsession required pam_permit.so\n",
    "/etc/systemd/journald.conf": "[Journal]\nStorage=volatile\nReadKMsg=no\nAudit=\n",
    f"{_UNITS}/multi-user.target": "[Unit]\nRequires=sysinit.target\nAfter=sysinit.target\n",
    f"{_UNITS}/sysinit.target": """[Unit]
Wants=systemd-journald.service
After=systemd-journald.service
""",
    f"{_UNITS}/systemd-journald.socket": """[Unit]
DefaultDependencies=no
[Socket]
ListenDatagram=/run/systemd/journal/socket
ListenStream=/run/systemd/journal/stdout
PassCredentials=yes
""",
    f"{_UNITS}/systemd-journald.service": """[Unit]
DefaultDependencies=no
Requires=systemd-journald.socket
[Service]
Type=notify
ExecStart=/lib/systemd/systemd-journald
StandardOutput=null
""",
}


class Machine:
    """A machine whose `/etc`, `/srv` and `/tmp` are in `folder`."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._process: subprocess.Popen[bytes] | None = None
        self._init = 0
        for name in ("/srv", "/tmp"):
            self.path(name).mkdir(parents=True)
        self.path("/tmp").chmod(0o1777)
        for name, text in _FILES.items():
            self.write(name, text)
        identity = Path("/etc/machine-id")  # Cached machine code is valid only with the same ID.
        self.write(str(identity), identity.read_text() if identity.exists() else "")

    def path(self, name: str) -> Path:
        """Return the path on this computer of a file in the machine."""
        return self._folder / name.lstrip("/")

    def write(self, name: str, text: str, mode: int = 0o644) -> None:
        self.path(name).parent.mkdir(parents=True, exist_ok=True)
        self.path(name).write_text(text, "utf-8")
        self.path(name).chmod(mode)

    def give(self, name: str, user: str) -> None:
        for path in (self.path(name), *self.path(name).rglob("*")):
            os.chown(path, USERS[user], USERS[user])

    def run(self, *command: str, check: bool = True) -> str:
        """Run a command in the machine as root, and return its standard output."""
        done = subprocess.run(
            ["nsenter", f"--target={self._init}", "--all", "--root", "--wd", *command],
            env={"PATH": _PATH, "LANG": "C.UTF-8"},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            encoding="utf-8",
            timeout=WAIT_TIMEOUT,
        )
        assert not (check and done.returncode), f"{command}:\n{done.stdout}{done.stderr}"
        return done.stdout

    def show(self, unit: str, name: str) -> str:
        return self.run("systemctl", "show", "--value", f"--property={name}", unit).strip()

    def journal(self, *options: str) -> str:
        return self.run("journalctl", "--output=cat", *options, check=False)

    def processes_of(self, user: str) -> list[str]:
        """Return PIDs, which includes those of processes that have left their unit."""
        found = ("/proc", "-maxdepth", "1", "-name", "[0-9]*", "-user", user, "-printf", "%f\n")
        return self.run("find", *found, check=False).split()

    def wait_for(self, condition: Callable[[], Any], what: str) -> Any:
        assert self._process is not None
        return await_true(condition, what, self._process, log=self._log, limit=WAIT_TIMEOUT)

    def _log(self) -> str:
        return (self._console.read() or b"").decode("utf-8", "replace") + self.journal()

    @contextmanager
    def booted(self) -> Iterator[None]:
        """Boot with the enabled units. The end of the block is a power failure."""
        with _control_group() as group, _terminal() as (self._console, tty):
            join = ("sh", "-c", 'echo $$ >"$0/cgroup.procs" && exec "$@"', str(group))
            self._process = process = subprocess.Popen(
                [*join, *self._boot_command(group)],
                stdin=subprocess.DEVNULL,
                stdout=tty,
                stderr=tty,
            )
            self._init = 0
            try:
                (self._init,) = self.wait_for(lambda: direct_children(process.pid), "it starts")
                self.wait_for(self._is_running, "systemd has booted")
                yield
            finally:
                process.kill()
                process.wait()
                if self._init:
                    await_gone(self._init)  # It is the last process of its namespace to end.

    def _is_running(self) -> bool:
        """Until bubblewrap has started systemd, a command would still find this computer's."""
        if Path(f"/proc/{self._init}/comm").read_text() != "systemd\n":
            return False
        return self.run("systemctl", "is-system-running", check=False) == "running\n"

    def _boot_command(self, group: Path) -> list[str]:
        find_program("systemctl", "systemd")
        command = [find_program("bwrap", "bubblewrap"), "--die-with-parent", "--as-pid-1"]
        command += [f"--unshare-{kind}" for kind in ("pid", "net", "cgroup", "ipc", "uts")]
        command += ["--new-session", "--hostname", "machine", "--clearenv", "--cap-drop", "ALL"]
        for name in _CAPABILITIES:
            command += ["--cap-add", f"CAP_{name}"]
        command += ["--dir", sys.base_prefix]  # A bind alone creates parents that only root enters.
        for name in ("/usr", "/bin", "/sbin", "/lib", "/lib64", sys.base_prefix):
            command += ["--ro-bind-try", name, name]
        for name in ("/etc", "/srv", "/tmp"):
            command += ["--bind", str(self.path(name)), name]
        command += ["--proc", "/proc", "--ro-bind", "/proc/sys", "/proc/sys", "--tmpfs", "/run"]
        command += ["--tmpfs", "/run/lock"]
        command += ["--dev", "/dev", "--perms", "1777", "--tmpfs", "/dev/shm"]
        command += ["--ro-bind", "/sys", "/sys", "--bind", str(group), "/sys/fs/cgroup"]
        for path in ROOT.iterdir():
            if not path.name.startswith(".") and path.name != "var":
                command += ["--ro-bind", str(path), f"{CHECKOUT}/{path.name}"]
        command += ["--ro-bind", sys.prefix, f"{CHECKOUT}/.venv"]
        command += ["--setenv", "container", "bwrap", "--setenv", "SYSTEMD_UNIT_PATH", _UNITS]
        for name in ("SYSTEMD_GENERATOR_PATH", "SYSTEMD_ENVIRONMENT_GENERATOR_PATH"):
            command += ["--setenv", name, "/nonexistent"]
        return [*command, "/lib/systemd/systemd", "--unit=multi-user.target", "--show-status=no"]


@contextmanager
def _terminal() -> Iterator[tuple[BinaryIO, BinaryIO]]:
    """systemd reports a failed boot only to a terminal."""
    ours, theirs = os.openpty()
    os.set_blocking(ours, False)
    with open(ours, "rb", buffering=0) as screen, open(theirs, "wb") as tty:
        yield screen, tty


@contextmanager
def _control_group() -> Iterator[Path]:
    """Create a group below this process's own, so that any limits on the tests still apply."""
    mounts = [line.split() for line in Path("/proc/mounts").read_text().splitlines()]
    top = next(mount[1] for mount in mounts if mount[2] == "cgroup2")
    own = Path("/proc/self/cgroup").read_text().rpartition("0::")[2].strip()
    group = Path(tempfile.mkdtemp(prefix="pacman-systemd-", dir=top + own))
    group.chmod(0o755)
    try:
        yield group
    finally:
        for folder, _, _ in os.walk(group, topdown=False):
            os.rmdir(folder)
