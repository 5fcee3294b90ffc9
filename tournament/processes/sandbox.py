"""The sandbox, made ready before a process of the site starts that plays in it.

The image is built and compiled in a process of its own: the runtime's threads and memory must not
be there already when workers are forked.
"""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Callable

from django.conf import settings
from django.core.management.base import CommandError

from pacman_engine.numpy_image import Phase, forget, standing
from pymw_bridge.interpreter import wasm
from tournament.core.sandbox_backends import current_image_or_none
from tournament.processes import subprocesses

Say = Callable[[str], object]
BUILD = [sys.executable, "-m", "pacman_engine", "image", "build"]


def prepare(say: Say) -> None:
    """Build and compile the runtime image unless it is there; `say` gets a line for each step.

    Does nothing where another backend was chosen for this site. Raises CommandError, which says
    what is missing.
    """
    if settings.SANDBOX != "wasm" or is_ready():
        return
    lines = []
    with subprocess.Popen(  # noqa: S603 - our own command
        BUILD, cwd=settings.BASE_DIR, stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True
    ) as building:
        assert building.stderr is not None  # noqa: S101 - it is a pipe
        for line in building.stderr:
            lines.append(line.rstrip())
            say(lines[-1])
    if building.returncode != 0:
        raise CommandError(_why_not(lines), returncode=2)


class NumpyForOthers:
    """Makes numpy ready when somebody has asked for it, in a process that ends with this one.

    What failed before is tried again for the next one who needs it. `background.backends` asks, and
    tells how it gets on.
    """

    def __init__(self) -> None:
        self._building: subprocess.Popen[bytes] | None = None
        forget()

    def look(self) -> None:
        """Begin it if it is wanted and nobody is at it. The thread that calls this must live on."""
        if self._building is not None and self._building.poll() is None:
            return
        if settings.NUMPY and standing().phase == Phase.WANTED:
            self._building = subprocesses.start(
                [*BUILD, "--numpy"],
                cwd=settings.BASE_DIR,
                stdout=subprocess.DEVNULL,
                stderr=subprocess.DEVNULL,
            )


def is_ready() -> bool:
    """True if a match could start at once."""
    image = current_image_or_none()
    return image is not None and wasm.is_compiled(image)


def _why_not(lines: list[str]) -> str:
    reason = (
        lines[-1].removeprefix("pacman_engine: ")
        if lines
        else "The build printed no error message."
    )
    return f"Could not build the sandbox's runtime image, which is needed to play matches. {reason}"
