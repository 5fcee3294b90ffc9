"""Building the runtime images (WebAssembly builds of Python and the engine) in which agents run.

An image is built and compiled in a separate process, because the WebAssembly runtime's threads and
memory must not exist yet when workers are forked.
"""

from __future__ import annotations

import logging
import subprocess
import sys
from collections.abc import Callable

from django.conf import settings
from django.core.management.base import CommandError

from pacman_engine.numpy_image import Phase, forget, standing
from pymw_bridge.interpreter import wasm
from tournament.core.sandbox_backends import current_image_or_none
from tournament.processes import subprocesses
from tournament.processes.periodic_command import PeriodicCommand

log = logging.getLogger(__name__)

WriteLine = Callable[[str], object]
BUILD_COMMAND = [sys.executable, "-m", "pacman_engine", "image", "build"]


def prepare_image(write: WriteLine) -> None:
    """Build and compile the runtime image if necessary, passing each progress line to `write`.

    Does nothing unless the site uses the `wasm` backend. If the build fails, raises `CommandError`
    with the reason.
    """
    if settings.SANDBOX != "wasm" or is_ready():
        return
    _build(BUILD_COMMAND, write)


def prepare_numpy_image(write: WriteLine) -> None:
    """Build the runtime image with numpy if necessary, even if the backend is not `wasm`."""
    _build([*BUILD_COMMAND, "--numpy"], write)


def _build(command: list[str], write: WriteLine) -> None:
    lines = []
    with subprocess.Popen(  # noqa: S603 - our own command
        command,
        cwd=settings.BASE_DIR,
        stdin=subprocess.DEVNULL,
        stderr=subprocess.PIPE,
        text=True,
    ) as building:
        assert building.stderr is not None  # noqa: S101 - stderr is a pipe
        for line in building.stderr:
            lines.append(line.rstrip())
            write(lines[-1])
    if building.returncode != 0:
        raise CommandError(_failure_message(lines), returncode=2)


class NumpyBuilder:
    """Builds the variant of the sandbox's runtime image that includes numpy, on request.

    The build runs in a child process that dies with this process. Creating a builder clears any
    earlier failure, so that the next request tries again. `core.sandbox_backends` makes the
    requests and reports the progress.
    """

    def __init__(self) -> None:
        self._building: subprocess.Popen[bytes] | None = None
        forget()

    def start_if_requested(self) -> None:
        """Start the build if it is requested and not running.

        Call this from a long-lived thread, because the kernel ends the build when that thread
        exits.
        """
        if self._building is not None and self._building.poll() is None:
            return
        if settings.NUMPY and standing().phase == Phase.WANTED:
            self._building = subprocesses.start(
                [*BUILD_COMMAND, "--numpy"],
                cwd=settings.BASE_DIR,
                stdout=subprocess.DEVNULL,
                stderr=subprocess.DEVNULL,
            )


class ImageRebuild(PeriodicCommand):
    """Rebuilds the current runtime image if it is deleted while the site is running."""

    activity = "rebuilding the runtime image"
    arguments = ("image", "build")

    def __init__(self) -> None:
        super().__init__(first_delay=15.0, interval=15.0, retry_delay=300.0)

    def is_due(self) -> bool:
        return settings.SANDBOX == "wasm" and current_image_or_none() is None

    def command(self) -> list[str]:
        return BUILD_COMMAND

    def report_failure(self, status: int) -> bool:
        log.error("The runtime image is missing, and building it failed (exit status %s)", status)
        return True


def is_ready() -> bool:
    image = current_image_or_none()
    return image is not None and wasm.is_compiled(image)


def _failure_message(lines: list[str]) -> str:
    reason = lines[-1].removeprefix("Error: ") if lines else "The build printed no error message."
    return f"Could not build the sandbox's runtime image, which is needed to play matches. {reason}"
