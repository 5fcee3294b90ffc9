"""Finding the exact runtime that a job or replay requires.

Only the `wasm` backend has a runtime. It consists of the interpreter image, identified by its
SHA-256, and the wasmtime version whose table of instruction costs is used. The result of a match
depends on both.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

from pacman_engine.runtime.versions import METERED_BACKEND, version_of
from pymw_bridge.interpreter.constants import WASMTIME

if TYPE_CHECKING:
    from pacman_engine.runtime import Image

NO_RUNTIME = {"image": "", "wasmtime": ""}
_SHA256_DIGITS = frozenset("0123456789abcdef")


class RuntimeMissing(Exception):
    """This machine lacks the required runtime. The message names it and says what to do."""


class ImageMissing(RuntimeMissing):
    """Raised when the requested runtime image is not on this machine."""


def runtime_of(backend: str, image: str) -> dict[str, str]:
    """Return the `image` and `wasmtime` values that identify the runtime of a new match.

    `image` is a SHA-256 hex digest. If it is empty, the `wasm` backend uses the current image,
    which is built if necessary. Other backends have no runtime and get empty values. Raises
    `ValueError` if `image` is malformed or the backend does not use one.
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


def with_own_fuel_table(runtime: Mapping[str, str]) -> dict[str, str]:
    """Return the runtime in which this engine re-runs a match that was played in `runtime`.

    The image is the same, but the fuel table (instruction costs) is always the installed
    wasmtime's.
    """
    return {"image": runtime["image"], "wasmtime": runtime["wasmtime"] and WASMTIME}


def is_sha256(text: str) -> bool:
    return len(text) == 64 and _SHA256_DIGITS.issuperset(text)


def version_for(runtime: Mapping[str, str]) -> str:
    """Return the engine version in the runtime's image, or this engine's if it is unavailable."""
    if not runtime["image"]:
        return version_of(None)
    from pacman_engine.runtime import store

    return version_of(store().get(runtime["image"]))


def image_for(
    backend: str, version: str, runtime: Mapping[str, str], given: Image | None = None
) -> Image | None:
    """Return the runtime image that a match requires, or None if the backend does not use an image.

    `runtime` is a result of `runtime_of`, and `version` is the required engine version. `given` is
    an image that the caller has already found, and it must be the right image. Raises
    `RuntimeMissing` unless this machine can provide exactly this runtime.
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
    if not is_sha256(runtime["image"]):  # untrusted input must not be read as a local path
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
    """Return the image with this file name or SHA-256. Raises `ImageMissing` if there is none."""
    from pacman_engine.runtime import ImageError, find_image

    try:
        return find_image(text)
    except ImageError as error:
        raise ImageMissing(str(error)) from error
