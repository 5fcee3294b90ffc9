"""Handling of the `--image` option, which selects the runtime image that teams run in."""

from __future__ import annotations

import sys
from typing import TYPE_CHECKING

from pacman_engine.cli.errors import UsageError
from pacman_engine.client.shell import command
from pacman_engine.runtime.pinned import RuntimeMissing, named_image
from pacman_engine.runtime.versions import METERED_BACKEND
from pacman_engine.teams.backends import require_backend

if TYPE_CHECKING:
    from pacman_engine.runtime import Image


def chosen_image(sandbox: str, text: str | None, *, numpy: bool = True) -> Image | None:
    """Return the runtime image named by `--image`, or else the newest image.

    As on a site, the image with numpy is used only if `numpy` says that the teams may need it.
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
    image = _newest_image(numpy) if text is None else given_image(text)
    ensure_compiled(image)
    return image


def given_image(text: str) -> Image:
    """Return the image named by `--image` without compiling it, or raise `UsageError`."""
    try:
        return named_image(text)
    except RuntimeMissing as error:
        raise UsageError(str(error)) from error


def _newest_image(numpy: bool) -> Image:
    from pacman_engine.runtime.images import released_image

    if numpy:
        from pacman_engine import numpy_image

        if found := numpy_image.find():
            return found
    return released_image() or own_image()


def own_image() -> Image:
    """Return the image built on this computer. Warn if a new build has an unexpected hash."""
    from pacman_engine.runtime import ImageError, current_image, expected
    from pacman_engine.runtime.images import built_image

    if found := built_image():
        return found
    advice = f"After `{command('login')} URL`, matches use your site's image."
    try:
        image = current_image(_log)
    except ImageError as error:
        raise UsageError(f"{error} {advice}") from error
    if image.sha256 != expected.IMAGE:
        _log(
            f"Note: This computer built the runtime image {image.sha256[:12]} instead of "
            f"{expected.IMAGE[:12]}, so an agent near a time limit may play differently than on a "
            f"site. {advice}"
        )
    return image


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
