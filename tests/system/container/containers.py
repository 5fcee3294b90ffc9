"""Runs commands in the image that `image.py` builds, as its user and without any privileges."""

from __future__ import annotations

import json
import os
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import cache
from pathlib import Path
from typing import Any

from tests.normal_priority import PTH_FILE, VARIABLES
from tests.subprocesses import Program, await_gone, command_of, descendants
from tests.system.container.image import IMAGE, buildah, output_of

_PACKAGES = "/opt/venv/lib/python3.11/site-packages/"


@cache
def image_config() -> dict[str, Any]:
    """Return the image's settings, such as `User`, `Entrypoint` and `Healthcheck`."""
    return json.loads(output_of(buildah("inspect", "--type=image", IMAGE)))["Docker"]["config"]


class Container:
    """A container with the volumes `/data` and `/backups`, on this machine's network."""

    def __init__(self, data: Path, backups: Path) -> None:
        self.name = output_of(buildah("from", "--pull-never", IMAGE))
        # Otherwise, buildah mounts an anonymous volume over the one that is given for /data.
        output_of(buildah("config", "--volume=/data-", self.name))
        output_of(buildah("copy", "--chmod=644", self.name, str(PTH_FILE), _PACKAGES))
        self.data = data
        self.volumes = {"/data": data, "/backups": backups}
        self.settings = {"NUMPY": "0", "WHOLE_MATCHES": "0", **VARIABLES}
        for folder in self.volumes.values():
            folder.mkdir(exist_ok=True)
        # Docker gives a new volume the owner of the folder in the image.
        output_of(self._as_root("chown", image_config()["User"], *self.volumes))

    def remove(self) -> None:
        output_of(self._as_root("find", *self.volumes, "-mindepth", "1", "-delete"))
        output_of(buildah("rm", self.name))

    def run(self, *command: str, stdin: str = "") -> str:
        """Run a command through the image's entry point, and return its output."""
        done = subprocess.run(self.argv(*command), input=stdin, capture_output=True, text=True)
        assert done.returncode == 0, f"{command}\n{done.stdout[-4000:]}\n{done.stderr[-4000:]}"
        return done.stdout

    @contextmanager
    def running(self, *command: str) -> Iterator[Program]:
        """Run a command in the background. At the end, stop it with SIGTERM as Docker does."""
        with Program(self.argv(*command)) as program, stopping(program):
            yield program

    def argv(self, *command: str) -> list[str]:
        # buildah's chroot isolation has no PID namespace, so tini is not process 1.
        settings = {**self.settings, "TINI_SUBREAPER": "1"}
        options = ["--cap-drop=ALL", *(f"--env={key}={text}" for key, text in settings.items())]
        entrypoint = ["setpriv", "--no-new-privs", *image_config()["Entrypoint"]]
        return self._buildah_run(options, [*entrypoint, *command])

    def _as_root(self, *command: str) -> list[str]:
        return self._buildah_run(["--user=0"], list(command))

    def _buildah_run(self, options: list[str], command: list[str]) -> list[str]:
        volumes = [f"--volume={source}:{target}" for target, source in self.volumes.items()]
        return buildah("run", "--isolation=chroot", *volumes, *options, self.name, "--", *command)


def process_in(program: Program, prefix: str) -> int:
    """Return the PID of the oldest process in a container whose command starts with `prefix`."""
    return min(p for p in descendants(program.process.pid) if command_of(p).startswith(prefix))


@contextmanager
def stopping(program: Program) -> Iterator[None]:
    """Stop a container when the block ends. It must exit with status 0 and leave no process."""
    try:
        yield
        processes = descendants(program.process.pid)
        os.kill(process_in(program, "tini "), signal.SIGTERM)
        assert program.await_end() == 0, "\n".join(program.lines[-100:])
        for pid in processes:
            await_gone(pid)
    finally:
        for pid in descendants(program.process.pid):
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
