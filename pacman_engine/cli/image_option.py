"""Handling of the `--image` option, which selects the runtime image that teams run in."""

from __future__ import annotations

import sys
from typing import TYPE_CHECKING

from pacman_engine.cli.errors import UsageError
from pacman_engine.runtime.pinned import RuntimeMissing, named_image
from pacman_engine.runtime.versions import METERED_BACKEND
from pacman_engine.teams.backends import require_backend

if TYPE_CHECKING:
    from pacman_engine.runtime import Image


def chosen_image(sandbox: str, text: str | None) -> Image | None:
    """Return the runtime image named by `--image`, or else the newest image.

    Return None if the backend `sandbox` needs no image. The image is built and compiled if
    necessary, with a message on stderr for each step.

    Raises `UsageError` if the image does not exist or the backend does not use one, and
    `BackendUnavailable` if the backend cannot run on this machine.
    """
    if text is not None and sandbox != METERED_BACKEND:
        raise UsageError("--image can only be used with --sandbox wasm.")
    require_backend(sandbox)
    if sandbox != METERED_BACKEND:
        return None
    image = _newest_image() if text is None else given_image(text)
    ensure_compiled(image)
    return image


def given_image(text: str) -> Image:
    """Return the image named by `--image` without compiling it, or raise `UsageError`."""
    try:
        return named_image(text)
    except RuntimeMissing as error:
        raise UsageError(str(error)) from error


def _newest_image() -> Image:
    from pacman_engine.numpy_image import newest_image
    from pacman_engine.runtime import ImageError

    try:
        return newest_image(_log)
    except ImageError as error:
        raise UsageError(str(error)) from error


def ensure_compiled(image: Image) -> None:
    """Compile an image for this machine if necessary. Raises `UsageError` if it is invalid."""
    from pymw_bridge.interpreter import wasm
    from pymw_bridge.interpreter.errors import ImageError
    from pymw_bridge.interpreter.progress import reporting

    if wasm.is_compiled(image):
        return
    try:
        with reporting("Compiling the runtime image for this computer", _log):
            wasm.prepare(image)
    except ImageError as error:
        raise UsageError(str(error)) from error


def _log(message: str) -> None:
    print(message, file=sys.stderr, flush=True)
