"""The runtime that a job or a replay is pinned to, and whether this machine has that very one.

Only teams in `wasm` have one: the image with the interpreter they run in, by its SHA-256, and the
version of wasmtime that runs it. What a match comes to depends on both.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

from pacman_engine.fuel import METERED_BACKEND
from pacman_engine.versions import version_of

if TYPE_CHECKING:
    from pacman_engine.runtime import Image

NO_RUNTIME = {"image": "", "wasmtime": ""}
_SHA256_DIGITS = frozenset("0123456789abcdef")


class RuntimeMissing(Exception):
    """This machine has not the runtime that is needed; the text names it and what to do."""


class ImageMissing(RuntimeMissing):
    """There is no such image here."""


def runtime_of(backend: str, image: str) -> dict[str, str]:
    """What a match in ``backend`` is pinned to here; ``image`` is a SHA-256 (hex).

    An empty ``image`` is none or, in `wasm`, the current one, which is built if it is missing.
    Raises ValueError for an image that cannot be one.
    """
    if backend != METERED_BACKEND:
        if image:
            raise ValueError(f"The {backend} backend does not use a runtime image.")
        return dict(NO_RUNTIME)
    from pacman_engine.runtime import WASMTIME_VERSION, current_image

    image = image or current_image().sha256
    if not is_sha256(image):
        raise ValueError("The runtime image must be specified by its full SHA-256.")
    return {"image": image, "wasmtime": WASMTIME_VERSION}


def is_sha256(text: str) -> bool:
    """Whether it is a whole SHA-256, in small hexadecimal digits."""
    return len(text) == 64 and _SHA256_DIGITS.issuperset(text)


def version_for(runtime: Mapping[str, str]) -> str:
    """The engine version of what is played in a runtime: that of its image, if that is here."""
    if not runtime["image"]:
        return version_of(None)
    from pacman_engine.runtime import store

    return version_of(store().get(runtime["image"]))


def image_for(
    backend: str, version: str, runtime: Mapping[str, str], given: Image | None = None
) -> Image | None:
    """The image of a runtime as `runtime_of` gives it, None where teams run without one.

    ``version`` is the engine version that the match is pinned to. ``given`` is an image that has
    been found already, to be used if it is the right one. Raises `RuntimeMissing` unless teams
    would run here in exactly this runtime.
    """
    if backend != METERED_BACKEND:
        if any(runtime.values()):
            raise RuntimeMissing(
                f"A runtime image is specified, but the {backend} backend does not use one."
            )
        return None
    from pacman_engine.runtime import WASMTIME_VERSION

    wanted, ours = runtime["wasmtime"], WASMTIME_VERSION
    if not wanted or wanted != ours:
        raise RuntimeMissing(
            f"The match needs fuel table {wanted[:20]!r}, but this engine uses {ours!r}. "
            "A fuel table defines how much computing time each instruction costs."
        )
    if not is_sha256(runtime["image"]):  # what came from outside must name no file of ours
        raise RuntimeMissing("The match does not specify a runtime image by its SHA-256.")
    image = given or named_image(runtime["image"])
    if image.sha256 != runtime["image"]:
        raise RuntimeMissing(
            f"The match needs the runtime image {runtime['image']}, but {image.path} has the "
            f"SHA-256 {image.sha256}."
        )
    if version_of(image) != version:
        raise RuntimeMissing(
            f"The match needs engine version {version[:20]!r}, but the runtime image "
            f"{image.sha256} contains version {version_of(image)!r}."
        )
    return image


def named_image(text: str) -> Image:
    """The image that a file's name or a SHA-256 means; raises `ImageMissing`."""
    from pacman_engine.runtime import ImageError, find_image

    try:
        return find_image(text)
    except ImageError as error:
        raise ImageMissing(str(error)) from error
