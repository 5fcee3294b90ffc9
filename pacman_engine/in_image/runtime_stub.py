"""Replaces `pacman_engine.runtime` inside an image, where the sandbox runtime manages images."""

from __future__ import annotations

from pathlib import Path

import wit_world  # type: ignore[import-not-found]

from pymw_bridge.interpreter.constants import WASMTIME as WASMTIME_VERSION
from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.images import Image

__all__ = ["WASMTIME_VERSION", "HostImage", "ImageError", "current_image", "find_image"]


class HostImage(Image):
    """A runtime image held by the sandbox runtime, of which this guest has only the SHA-256."""

    @property
    def label(self) -> str:
        """The label embedded in the image, or an empty string if it has none."""
        return str(wit_world.image_label(self.sha256))


def current_image() -> Image:
    """Always raise `ImageError`, because a job inside an image must name its image explicitly."""
    raise ImageError("The runtime image must be specified by its SHA-256.")


def find_image(sha256: str) -> Image:
    """Return a reference to the image with this SHA-256.

    A missing image is detected only when a guest is started.
    """
    return HostImage(sha256, Path(sha256))
