"""A real Docker engine for tests, in network, mount and PID namespaces of its own.

Its network has no route out, and this machine's network and firewall stay as they are. All its
processes end with the process that started it, however that ends. Images and the build cache are
kept in `var/docker`, but containers and volumes are not.
"""

from __future__ import annotations

import fcntl
import hashlib
import json
import os
import re
import signal
import subprocess
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import TypeVar

from tests import conda_programs
from tests.live_site import ROOT
from tests.subprocesses import (
    WAIT_TIMEOUT,
    await_gone,
    await_true,
    command_of,
    descendants,
    find_program,
)
from tournament.processes import subprocesses

T = TypeVar("T")

FOLDER = (ROOT / "var" / "docker").resolve()
PROGRAMS = FOLDER / "programs" / "usr"
ADDRESS = "192.0.2.10"
"""The IP address at which containers reach the engine's network namespace, as in the guide."""
REGISTRY = "127.0.0.1:5000"
"""The registry that the engine asks for official images."""
COMMAND_TIMEOUT = 10 * WAIT_TIMEOUT  # enough for a build with an empty cache
_CGROUP = f"pacman-tests-{hashlib.sha256(bytes(FOLDER)).hexdigest()[:8]}"
# A private /run hides the sockets of this machine's own engine. The engine must not load kernel
# modules, because br_netfilter would change how this machine's bridges are filtered.
_INIT = f"""
mount -t tmpfs tmpfs /run
mkdir /run/bin
ln -s /bin/false /run/bin/modprobe
ip link set lo up
ip address add {ADDRESS}/32 dev lo
touch "$0/ready"
exec tini-static -- sleep infinity
"""


class Engine:
    """The namespaces and daemons of an engine, and a Docker client that knows only this engine."""

    def __init__(self, folder: Path, stack: ExitStack) -> None:
        self._folder, self._stack, self._log = folder, stack, folder / "log"
        find_program("iptables", "iptables")
        if not (PROGRAMS / "sbin" / "dockerd").exists():
            raise SystemExit("dockerd is missing: run scripts/docker-engine.sh")
        self._environment = {
            "PATH": f"/run/bin:{PROGRAMS}/sbin:{PROGRAMS}/bin:/usr/sbin:/usr/bin:/sbin:/bin",
            "HOME": str(folder),
            "DOCKER_HOST": f"unix://{folder}/docker.sock",
            # Compose needs buildx for BuildKit. Debian 12 has none, and Compose rejects
            # conda-forge's, which does not report its version.
            "DOCKER_BUILDKIT": "0",
            "container": "tests",  # Otherwise the engine loads an AppArmor profile into the kernel.
        }
        plugins = folder / ".docker" / "cli-plugins"
        plugins.mkdir(parents=True)
        (plugins / "docker-compose").symlink_to(conda_programs.find("docker-compose"))
        self._write_settings()
        unshare = ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
        self._namespaces = self._start([*unshare, "sh", "-ec", _INIT, str(folder)])
        self.wait_for((folder / "ready").exists, "the namespaces exist", self._log.read_text)
        (self._init,) = _without_descendants(descendants(self._namespaces.pid))
        stack.callback(self._end_namespaces)
        self._start_inside("docker-registry", "serve", f"{folder}/registry.json")
        self._start_inside("containerd", f"--config={folder}/containerd.toml")
        self._start_dockerd()

    def attempt(
        self, script: str, *arguments: str, cwd: Path = ROOT, stdin: str = ""
    ) -> subprocess.CompletedProcess[str]:
        """Run shell commands until one fails. `arguments` are their positional parameters."""
        return subprocess.run(
            ["/bin/sh", "-euc", script, "sh", *arguments],
            cwd=cwd,
            env=self._environment,
            input=stdin,
            capture_output=True,
            text=True,
            timeout=COMMAND_TIMEOUT,
        )

    def run(self, script: str, *arguments: str, cwd: Path = ROOT, stdin: str = "") -> str:
        """Run shell commands that must succeed, and return their output."""
        done = self.attempt(script, *arguments, cwd=cwd, stdin=stdin)
        assert done.returncode == 0, (
            f"{script} {arguments}\n{done.stdout[-4000:]}\n{done.stderr[-6000:]}"
        )
        return done.stdout.strip()

    def wait_for(self, condition: Callable[[], T], what: str, log: Callable[[], str]) -> T:
        return await_true(condition, what, self._namespaces, log=log)

    def restart(self) -> None:
        """Stop the daemon, which stops its containers as a shutdown does, and start it again."""
        (dockerd,) = _without_descendants(descendants(self._dockerd.pid))
        os.kill(dockerd, signal.SIGTERM)
        assert self._dockerd.wait(WAIT_TIMEOUT) == 0
        self._start_dockerd()

    def process(self, pattern: str) -> int:
        """Return the PID on this machine of the only process whose command matches `pattern`."""
        found = {pid for pid in descendants(self._init) if re.match(pattern, command_of(pid))}
        (pid,) = _without_descendants(found)  # A fork has its parent's command.
        return pid

    def clear(self) -> None:
        """Remove all containers, volumes and networks, and the images that have lost their name."""
        self.run("docker ps --all --quiet | xargs --no-run-if-empty docker rm --force")
        self.run("for kind in volume network image; do docker $kind prune --force; done")

    @contextmanager
    def network(self) -> Iterator[None]:
        """Put this thread, and the threads and processes that it starts, on the engine's network.

        A socket stays on the network in which it was created.
        """
        with (
            open("/proc/thread-self/ns/net") as outside,
            open(f"/proc/{self._init}/ns/net") as inside,
        ):
            os.setns(inside, os.CLONE_NEWNET)
            try:
                yield
            finally:
                os.setns(outside, os.CLONE_NEWNET)

    def _write_settings(self) -> None:
        daemon = {
            "hosts": [self._environment["DOCKER_HOST"]],
            "containerd": "/run/containerd/containerd.sock",
            "data-root": str(FOLDER / "data"),
            "deprecated-key-path": str(FOLDER / "key.json"),  # instead of /etc/docker
            "cgroup-parent": f"/{_CGROUP}",
            "exec-opts": ["native.cgroupdriver=cgroupfs"],
            "registry-mirrors": [f"http://{REGISTRY}"],
            "insecure-registries": [REGISTRY],
            "builder": {"gc": {"enabled": True, "defaultKeepStorage": "4GB"}},
        }
        registry = {
            "version": "0.1",
            "log": {"level": "warn", "accesslog": {"disabled": True}},
            "storage": {"filesystem": {"rootdirectory": str(FOLDER / "registry")}},
            "http": {"addr": REGISTRY},
        }
        (self._folder / "daemon.json").write_text(json.dumps(daemon))
        (self._folder / "registry.json").write_text(json.dumps(registry))
        (self._folder / "containerd.toml").write_text(
            f'root = {json.dumps(str(FOLDER / "containerd"))}\ndisabled_plugins = ["cri", "opt"]\n'
        )

    def _start(self, argv: list[str]) -> subprocess.Popen[bytes]:
        with self._log.open("ab") as log:
            process = subprocesses.start(
                argv,
                environment=self._environment,
                death_signal=signal.SIGKILL,
                stdout=log,
                stderr=log,
            )
        self._stack.callback(process.wait)
        self._stack.callback(process.kill)
        return process

    def _inside(self, *argv: str) -> list[str]:
        return ["nsenter", f"--target={self._init}", "--net", "--mount", "--pid", *argv]

    def _start_inside(self, *argv: str) -> subprocess.Popen[bytes]:
        return self._start(self._inside(*argv))

    def _start_dockerd(self) -> None:
        self._dockerd = self._start_inside("dockerd", f"--config-file={self._folder}/daemon.json")
        await_true(
            lambda: self.attempt("docker version").returncode == 0,
            "the engine answers",
            self._dockerd,
            log=self._log.read_text,
        )

    def _end_namespaces(self) -> None:
        os.kill(self._init, signal.SIGKILL)
        await_gone(self._init)  # Process 1 ends after all other processes of its namespace.


@contextmanager
def running(folder: Path) -> Iterator[Engine]:
    """Start an engine with its socket and log in `folder`. Wait while another uses `var/docker`."""
    FOLDER.mkdir(parents=True, exist_ok=True)
    with (FOLDER / "lock").open("w") as lock, ExitStack() as stack:
        fcntl.flock(lock, fcntl.LOCK_EX)
        stack.callback(_remove_control_groups)
        engine = Engine(folder, stack)
        engine.clear()  # A killed run has left its containers.
        stack.callback(engine.clear)
        yield engine


def _without_descendants(pids: set[int]) -> set[int]:
    return pids.difference(*map(descendants, pids))


def _remove_control_groups() -> None:
    root = Path("/sys/fs/cgroup")
    for parent in (root / _CGROUP, *root.glob(f"*/{_CGROUP}")):
        for group, _, _ in os.walk(parent, topdown=False):
            with suppress(OSError):
                os.rmdir(group)
