"""Builds runtime images. A build takes a while, so each image is built once, under a lock."""

from __future__ import annotations

import contextlib
import hashlib
import importlib.metadata
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from pathlib import Path

from pymw_bridge.interpreter.binary.linked_image import LinkedImage
from pymw_bridge.interpreter.build_folder import write_inputs
from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.fastpaths import add_fast_paths
from pymw_bridge.interpreter.file_lock import try_lock
from pymw_bridge.interpreter.images import Image, ImageStore
from pymw_bridge.interpreter.labels import APPEND_FIX_MARK, with_label
from pymw_bridge.interpreter.progress import Progress, reporting
from pymw_bridge.interpreter.recipe import BUILDER, BUILDER_VERSION, Recipe
from pymw_bridge.interpreter.reproducible.snapshot import erase_build_traces
from pymw_bridge.interpreter.reproducible.windows_builder import copy_builder
from pymw_bridge.interpreter.timers import WAIT_STEP

__all__ = ["Progress", "ensure", "rebuild"]

BUILD_TIMEOUT = 3600.0
_PROGRAM = "from componentize_py import script; script()"


def ensure(
    recipe: Recipe,
    store: ImageStore,
    progress: Progress | None = None,
    packages: Path | None = None,
) -> Image:
    """Return the runtime image that `recipe` describes, building it first unless it is in `store`.

    `packages` is the folder with the compiled packages that `recipe.packages` names. If several
    processes need the image at once, one builds it and the others wait. Raises `ImageError` if the
    build fails.
    """
    found = store.of_recipe(recipe.key)
    if found is not None:
        return found
    report = progress or (lambda text: None)
    with _lock(store.folder, report):
        found = store.of_recipe(recipe.key)
        if found is None:
            with reporting("Building the runtime image", report):
                found = store.add(_build(recipe, packages), recipe.key)
    return found


def rebuild(recipe: Recipe, progress: Progress, packages: Path | None = None) -> str:
    """Build the image without using or changing any store, and return its SHA-256."""
    with reporting("Building the runtime image from source", progress, once=False):
        return hashlib.sha256(_build(recipe, packages)).hexdigest()


@contextlib.contextmanager
def _lock(folder: Path, report: Progress) -> Iterator[None]:
    try:
        # The parent folder must be private, because it also contains data such as a site's.
        folder.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        folder.mkdir(exist_ok=True)
        file = open(folder / "lock", "a")  # noqa: SIM115 - closed below
    except OSError as error:
        raise ImageError(f"Cannot store runtime images in {folder}: {error.strerror}.") from error
    with file:
        with contextlib.suppress(OSError):  # Without file locks, a second process builds too.
            if not try_lock(file):
                report("Waiting for another process to finish building the runtime image")
                while not try_lock(file):
                    time.sleep(WAIT_STEP)
        yield


def _build(recipe: Recipe, packages: Path | None) -> bytes:
    _require_builder()
    with tempfile.TemporaryDirectory(prefix="image-", ignore_cleanup_errors=True) as name:
        folder = Path(name)
        search_path = write_inputs(recipe, packages, folder)
        # componentize-py adds the packages of the virtual environment, or else those of the system.
        (folder / "empty" / "lib" / "site-packages").mkdir(parents=True)
        # Windows may refuse to load the copy. The original still builds an image that works.
        with contextlib.suppress(ImageError, OSError):
            if copy_builder(folder / "builder"):
                _run(folder, search_path, PYTHONPATH=str(folder / "builder"))
        if not (folder / "image.wasm").exists():
            _run(folder, search_path)
        image = LinkedImage((folder / "image.wasm").read_bytes())
    erase_build_traces(image)
    add_fast_paths(image)
    return with_label(bytes(image) + APPEND_FIX_MARK, recipe.label)


def _require_builder() -> None:
    try:
        version = importlib.metadata.version(BUILDER)
    except importlib.metadata.PackageNotFoundError:
        version = "none"
    if version != BUILDER_VERSION:
        raise ImageError(
            f"Building a runtime image requires {BUILDER} {BUILDER_VERSION} (installed version:"
            f" {version}). Run `pip install {BUILDER}=={BUILDER_VERSION}`, or pass an existing"
            " image with --image."
        )


def _run(folder: Path, search_path: Sequence[str], **variables: str) -> None:
    arguments = ["-d", "world.wit", "-w", "interpreter", "componentize"]
    arguments += [f"--python-path={name}" for name in search_path]
    program = "pymw_bridge.interpreter.guest.program"
    environment = {k: v for k, v in os.environ.items() if k != "PYTHONPATH"} | variables
    environment["VIRTUAL_ENV"] = str(folder / "empty")
    command = [sys.executable, "-c", _PROGRAM, *arguments, program]
    try:
        done = subprocess.run(  # noqa: S603 - our own program and arguments
            [*command, "-o", "image.wasm"],
            cwd=folder,
            env=environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=BUILD_TIMEOUT,
        )
    except subprocess.TimeoutExpired as error:
        raise ImageError("Building the runtime image timed out.") from error
    if done.returncode != 0 or not (folder / "image.wasm").exists():
        output = (done.stderr + done.stdout).partition("Stack backtrace:")[0].strip()[-3_000:]
        raise ImageError(f"The runtime image could not be built: {output}")
