"""The WebAssembly runtime image that runs functions sent as source code."""

from __future__ import annotations

import logging
import os
from functools import cache
from pathlib import Path

from pymw_bridge.interpreter.build import Progress, ensure
from pymw_bridge.interpreter.images import Image, ImageStore
from pymw_bridge.interpreter.import_graph import module_file, sources
from pymw_bridge.interpreter.nested import REPLACEMENTS
from pymw_bridge.interpreter.recipe import Recipe

__all__ = ["function_image", "recipe", "user_images_folder"]

_log = logging.getLogger(__name__)

_ROOT = Path(__file__).parents[3]
_ENTRY = "pymw_bridge.boinc.functions.program"


@cache
def recipe() -> Recipe:
    return Recipe(entry=_ENTRY, sources=sources([_ENTRY], _locate), label="pymw functions")


def _locate(module: str) -> Path | None:
    """Return a module's source file for the image, or None if this package does not provide it."""
    if module in REPLACEMENTS:
        return REPLACEMENTS[module]
    return module_file(_ROOT, module) if module.startswith("pymw_bridge.") else None


def function_image(store: ImageStore, progress: Progress | None = None) -> Image:
    """Return the runtime image that runs submitted functions, building it if `store` lacks it.

    Raises `ImageError` if the build fails.
    """

    def log_step(step: str) -> None:
        _log.warning("%s; the image is stored in %s", step, store.folder)

    return ensure(recipe(), store, progress or log_step)


def user_images_folder() -> Path:
    """Return `$IMAGES_DIR`, or else a folder in the user's cache directory."""
    # Imported late, because PyMW's local interfaces must work without third-party packages.
    from platformdirs import user_cache_path

    return Path(os.environ.get("IMAGES_DIR") or user_cache_path("pymw", appauthor=False) / "images")
