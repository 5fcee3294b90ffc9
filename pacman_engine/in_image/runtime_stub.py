"""Stands for `pacman_engine/runtime.py` inside an image: the host has the images of a job."""

from __future__ import annotations

from pathlib import Path

import wit_world  # type: ignore[import-not-found]

from pymw_bridge.interpreter.constants import WASMTIME as WASMTIME_VERSION
from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.images import Image

__all__ = ["WASMTIME_VERSION", "HostImage", "ImageError", "current_image", "find_image"]


class HostImage(Image):
    """An image by its SHA-256 alone."""

    @property
    def label(self) -> str:
        """What it says that it is; empty if nothing."""
        return str(wit_world.image_label(self.sha256))


def current_image() -> Image:
    """There is none: a job names its image."""
    raise ImageError("The runtime image must be specified by its SHA-256.")


def find_image(sha256: str) -> Image:
    """The image of a job; whether the host has it shows when a guest is opened."""
    return HostImage(sha256, Path(sha256))
