"""Building the volunteer app with `packaging/worker/build_native.py`, in a child process."""

from __future__ import annotations

import platform
import signal
import subprocess
import sys
from collections.abc import Callable, Sequence
from pathlib import Path

from django.conf import settings

from pymw_bridge.boinc.worker_build_folder import WorkerFolder
from tournament.processes import subprocesses
from tournament.volunteers.services.releases import CannotRelease

_LINUX_PLATFORMS = {"x86_64": "x86_64-pc-linux-gnu", "aarch64": "aarch64-unknown-linux-gnu"}


def own_platform() -> str:
    """Return the BOINC platform name of this system. Raise CannotRelease if it has no app."""
    machine = platform.machine()
    if machine not in _LINUX_PLATFORMS:
        raise CannotRelease(f"The volunteer app is not available for {machine} processors.")
    return _LINUX_PLATFORMS[machine]


def build_app(platforms: Sequence[str], write: Callable[[str], object]) -> WorkerFolder:
    """Build the volunteer app for `platforms`, or for all platforms if none are given.

    `write` receives each line of progress. Raise CannotRelease with the reason if the build fails.
    """
    folder = settings.VAR / "worker" / "native"
    options = [f"--platform={name}" for name in platforms]
    with subprocesses.start(
        [sys.executable, "-u", str(_script()), f"--to={folder}", *options],
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
    ) as building:
        assert building.stdout is not None  # noqa: S101 - stdout is a pipe
        try:
            for line in building.stdout:
                write(line.decode("utf-8", "replace").rstrip())
        except BaseException:
            subprocesses.signal_group(building, signal.SIGTERM)
            building.communicate()
            raise
    if building.returncode != 0:
        raise CannotRelease("Could not build the volunteer app. The reason is shown above.")
    return WorkerFolder.read(folder)


def _script() -> Path:
    script = Path(settings.BASE_DIR, "packaging", "worker", "build_native.py")
    if not script.is_file():
        raise CannotRelease(
            "This installation does not include the source code of the volunteer app. Run `make "
            "worker` in a checkout of the same release, copy its folder var/worker/native to this "
            "machine, and run: pacman-tournament boinc_release deploy FOLDER"
        )
    return script
