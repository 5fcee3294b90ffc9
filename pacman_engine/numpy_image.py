"""The optional runtime image that includes numpy, built on demand from PyPI packages.

Everything else works without this image. Call `newest_image` to choose the image for new matches,
and `want` to request the numpy build.
"""

from __future__ import annotations

import os
from dataclasses import replace
from functools import cache
from pathlib import Path

from pacman_engine.runtime import current_image, images_folder, recipe, store
from pymw_bridge.interpreter import packages, wasm
from pymw_bridge.interpreter.build_status import BuildStatus, Phase, SharedBuild
from pymw_bridge.interpreter.images import Image
from pymw_bridge.interpreter.progress import Progress
from pymw_bridge.interpreter.recipe import Recipe

__all__ = [
    "Phase",
    "build",
    "find",
    "forget",
    "newest_image",
    "numpy_recipe",
    "standing",
    "want",
]

BUILD_NICENESS = 5
"""Amount added to the niceness of the process that builds the numpy runtime image.

The value is moderate so that the build makes progress even on a busy server, because uploads wait
for it.
"""


def newest_image(
    progress: Progress | None = None, *, build: bool = True, numpy: bool = True
) -> Image:
    """Return the image for new matches: the numpy image if it exists, otherwise the plain one.

    If `numpy` is false, because the agents do not need it, the plain image is preferred instead. If
    neither image exists, the plain image is built. Raises `ImageError` if that is needed but
    `build` is false.
    """
    plain = None if numpy else store().of_recipe(recipe().key)
    return plain or find() or current_image(progress, build=build)


def find() -> Image | None:
    return store().of_recipe(numpy_recipe().key)


@cache
def numpy_recipe() -> Recipe:
    return replace(recipe(), packages=packages.key())


def standing() -> BuildStatus:
    """Return the build status of the numpy image, including the reason for a failure."""
    return _shared_build().status() if find() is None else BuildStatus(Phase.READY)


def want() -> BuildStatus:
    """Request a build of the numpy image and return the resulting build status.

    Nothing is requested if the image exists, is being built or has failed to build. A background
    worker that sees the request calls `build`. A caller that keeps waiting should repeat the
    request periodically.
    """
    if find() is None:
        _shared_build().request()
    return standing()


def forget() -> None:
    """Clear the build request and any recorded failure, so that the next request retries."""
    _shared_build().reset()


def build(progress: Progress | None = None) -> Image:
    """Build the numpy image and compile it for this machine, skipping whatever is already done.

    Call this in a dedicated process, because it permanently lowers the process's priority. The
    build takes minutes and downloads the tools that it needs. An interrupted build is resumed. If
    several processes of one user call this, one builds and the others wait. Any process can get the
    build's status by calling `standing()`.

    Raises `ImageError` with the reason if this machine cannot build the image.
    """
    found = find()
    if found is not None and wasm.is_compiled(found):
        return found
    from pymw_bridge.interpreter.build import ensure  # slow to import and rarely needed

    if hasattr(os, "nice"):
        os.nice(BUILD_NICENESS)
    with _shared_build().building(progress) as report:
        image = find()
        if image is None:
            image = ensure(numpy_recipe(), store(), report, compiled_packages(report))
        if not wasm.is_compiled(image):
            report("Compiling the runtime image with numpy for this computer")
            wasm.prepare(image)
    return image


def compiled_packages(report: Progress) -> Path:
    """Return the folder with numpy for the image, building it unless it is already cached."""
    from platformdirs import user_cache_path

    from pymw_bridge.interpreter.package_cache import PackageCache
    from pymw_bridge.interpreter.packages import numpy

    folder = images_folder() / "packages"
    made = folder / packages.key()[:32]
    cache = PackageCache(user_cache_path("pacman-tournament") / "packages")
    cache.obtain(made, lambda say: numpy.make(folder, say), report)
    return made


def _shared_build() -> SharedBuild:
    return SharedBuild(images_folder(), "numpy", numpy_recipe().key)
