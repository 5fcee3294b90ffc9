"""The `image` command, which builds, lists and locates the runtime images on this machine."""

from __future__ import annotations

import argparse
import sys
from time import monotonic

from pacman_engine import numpy_image
from pacman_engine.cli.errors import UsageError
from pacman_engine.cli.local.image_option import ensure_compiled, own_image
from pacman_engine.client.shell import command
from pacman_engine.runtime import Image, ImageError, current_image, recipe, store
from pacman_engine.runtime.versions import version_of
from pymw_bridge.interpreter import wasm


def build(options: argparse.Namespace) -> int:
    """Build the runtime image and compile it for this machine, unless already done."""
    began = monotonic()
    try:
        image = numpy_image.build(_log) if options.numpy else _build_plain()
    except ImageError as error:
        raise UsageError(str(error)) from error
    _log(f"Runtime image {image.sha256[:12]} is ready ({monotonic() - began:.1f} s).")
    return 0


def _build_plain() -> Image:
    image = own_image()
    ensure_compiled(image)
    return image


def show(options: argparse.Namespace) -> int:
    current, with_numpy = store().of_recipe(recipe().key), numpy_image.find()
    for image in store().all():
        version = version_of(image)
        notes = [f"engine {version}" if version else image.label]
        notes += ["current"] * (image == current) + ["with numpy"] * (image == with_numpy)
        notes += ["compiled"] * wasm.is_compiled(image)
        print(f"{image.sha256}  {image.size / 1e6:5.1f} MB  {', '.join(notes)}")
    if current is None:
        _log(
            f"The runtime image for this engine has not been built yet. Run `{command()} image "
            "build`."
        )
    return 0


def path(options: argparse.Namespace) -> int:
    try:
        print(current_image(build=False).path)
    except ImageError as error:
        raise UsageError(str(error)) from error
    return 0


def _log(message: str) -> None:
    print(message, file=sys.stderr, flush=True)
