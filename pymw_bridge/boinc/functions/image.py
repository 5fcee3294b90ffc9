"""The runtime image that shipped functions run in."""

from __future__ import annotations

import logging
import os
from functools import cache
from pathlib import Path

from pymw_bridge.interpreter.build import Progress, ensure
from pymw_bridge.interpreter.images import Image, ImageStore
from pymw_bridge.interpreter.import_graph import module_file, sources
from pymw_bridge.interpreter.nested import STAND_INS
from pymw_bridge.interpreter.recipe import Recipe

__all__ = ["function_image", "recipe", "users_folder"]

_log = logging.getLogger(__name__)

_ROOT = Path(__file__).parents[3]
_ENTRY = "pymw_bridge.boinc.functions.program"


@cache
def recipe() -> Recipe:
    """What goes into the image."""
    return Recipe(entry=_ENTRY, sources=sources([_ENTRY], _locate), label="pymw functions")


def _locate(module: str) -> Path | None:
    """Where a module of the image lies here; None for one that others see to."""
    if module in STAND_INS:
        return STAND_INS[module]
    return module_file(_ROOT, module) if module.startswith("pymw_bridge.") else None


def function_image(store: ImageStore, progress: Progress | None = None) -> Image:
    """The image, from a store of images or built now and kept there; raises `ImageError`."""

    def tell(step: str) -> None:
        _log.warning("%s; the image is stored in %s", step, store.folder)

    return ensure(recipe(), store, progress or tell)


def users_folder() -> Path:
    """Where images are kept for all programs of a user: $IMAGES_DIR, else in the user's cache."""
    from platformdirs import user_cache_path  # PyMW's local interfaces need no package

    return Path(os.environ.get("IMAGES_DIR") or user_cache_path("pymw", appauthor=False) / "images")
