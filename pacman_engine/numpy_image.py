"""The runtime image that has numpy: made of PyPI's packages on this machine, when it is needed.

Everything else works without it. Whoever starts something new asks `newest_image` what to play it
in; whoever needs numpy says so with `want`.
"""

from __future__ import annotations

import os
from dataclasses import replace
from functools import cache
from pathlib import Path

from platformdirs import user_cache_path

from pacman_engine.runtime import current_image, images_folder, recipe, store
from pymw_bridge.interpreter import wasm
from pymw_bridge.interpreter.build import Progress, ensure
from pymw_bridge.interpreter.build_status import Announced, Phase, Standing
from pymw_bridge.interpreter.images import Image
from pymw_bridge.interpreter.package_cache import PackageCache
from pymw_bridge.interpreter.packages import numpy
from pymw_bridge.interpreter.recipe import Recipe

__all__ = [
    "Phase",
    "Standing",
    "build",
    "find",
    "forget",
    "newest_image",
    "numpy_recipe",
    "standing",
    "want",
]

LATER_THAN_MATCHES = 5
"""Added to its niceness. Uploads wait for it, so even on a busy server it has to get on."""


def newest_image(
    progress: Progress | None = None, *, build: bool = True, numpy: bool = True
) -> Image:
    """What new matches are to be played in: the image with numpy if it lies ready, else the plain.

    With ``numpy`` False, for agents that have no use for it, it is the other way round. The plain
    one is built if there is none, and ``build`` allows it; `ImageError` if not.
    """
    plain = None if numpy else store().of_recipe(recipe().key)
    return plain or find() or current_image(progress, build=build)


def find() -> Image | None:
    """The image with numpy, if it lies ready."""
    return store().of_recipe(numpy_recipe().key)


@cache
def numpy_recipe() -> Recipe:
    """What goes into the image with numpy."""
    return replace(recipe(), packages=numpy.key())


def standing() -> Standing:
    """Whether the image with numpy is there, on its way, or what keeps it from being built."""
    return _work().standing() if find() is None else Standing(Phase.READY)


def want() -> Standing:
    """Ask for it, unless it is there, on its way or has failed; returns how it stands then.

    Whoever looks for such work calls `build`. Who goes on waiting asks again from time to time.
    """
    if find() is None:
        _work().want()
    return standing()


def forget() -> None:
    """Forget who wanted it and why it failed: the next one who needs it has it tried again."""
    _work().forget()


def build(progress: Progress | None = None) -> Image:
    """Make the image with numpy and its code for this machine, unless both are there.

    For a process of its own, whose priority it lowers for good: it takes minutes, and downloads
    the tools that it needs. One that was killed is gone on with. Of several of a user one builds
    and the others wait. `standing` tells other processes how it gets on. Raises `ImageError` with
    the reason if this machine cannot do it.
    """
    found = find()
    if found is not None and wasm.is_compiled(found):
        return found
    if hasattr(os, "nice"):
        os.nice(LATER_THAN_MATCHES)
    with _work().working(progress) as tell:
        image = find()
        if image is None:
            packages = _packages(tell)
            image = ensure(numpy_recipe(), store(), tell, packages)
        if not wasm.is_compiled(image):
            tell("Compiling the runtime image with numpy for this computer")
            wasm.prepare(image)
    return image


def _packages(tell: Progress) -> Path:
    """The folder with numpy to bake in, made unless this user has made it before."""
    folder = images_folder() / "packages"
    made = folder / numpy.key()[:32]
    cache = PackageCache(user_cache_path("pacman-tournament") / "packages")
    cache.obtain(made, lambda say: numpy.make(folder, say), tell)
    return made


def _work() -> Announced:
    return Announced(images_folder(), "numpy", numpy_recipe().key)
