"""Stub that replaces `pacman_engine/runtime/__init__.py` inside the WebAssembly sandbox.

Runtime images are managed by the program outside the sandbox.
"""

from __future__ import annotations

from pathlib import Path

import wit_world  # type: ignore[import-not-found]

from pymw_bridge.interpreter.constants import WASMTIME as WASMTIME_VERSION
from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.images import Image

__all__ = ["WASMTIME_VERSION", "HostImage", "ImageError", "current_image", "find_image"]


class HostImage(Image):
    """Reference, by SHA-256 only, to a runtime image that is stored outside the sandbox."""

    @property
    def label(self) -> str:
        """The label that names the image's engine version, or an empty string if it has none."""
        return str(wit_world.image_label(self.sha256))


def current_image() -> Image:
    """Always raise `ImageError`, because a job in the sandbox must name its runtime image."""
    raise ImageError("The runtime image must be specified by its SHA-256.")


def find_image(sha256: str) -> Image:
    """Return a reference to the runtime image with this SHA-256.

    A missing image is detected only later, when a sandbox is started from it.
    """
    return HostImage(sha256, Path(sha256))
