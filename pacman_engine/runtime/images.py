"""Finding and building the WebAssembly runtime image for this engine."""

from __future__ import annotations

import hashlib
import os
from collections.abc import Iterator
from contextlib import suppress
from functools import cache
from pathlib import Path

from pacman_engine.agent_api.importing import FLAT_NAMES
from pacman_engine.runtime import expected
from pacman_engine.runtime.lazy_imports import LAZY_IMPORTS
from pacman_engine.runtime.versions import LABEL
from pymw_bridge.interpreter import nested
from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.images import Image, ImageStore
from pymw_bridge.interpreter.import_graph import module_file, sources
from pymw_bridge.interpreter.progress import Progress
from pymw_bridge.interpreter.recipe import Recipe

_ENGINE = Path(__file__).parents[1]
_ROOT = _ENGINE.parent
_LAYOUTS = _ENGINE / "layouts"
_ENTRY = "pacman_engine.in_image.job_main"
_AGENT_API = "pacman_engine/agent_api/"
_PROJECT_PREFIXES = ("pacman_engine", "pymw_bridge.")
_STUBS = {
    **nested.REPLACEMENTS,
    "pacman_engine.runtime": _ENGINE / "in_image/runtime_stub/__init__.py",
}


def images_folder() -> Path:
    """Return `$IMAGES_DIR`, or else `images/` in `$VAR_DIR` or in `default_var()`."""
    own = os.environ.get("IMAGES_DIR")
    if own:
        return Path(own)
    return Path(os.environ.get("VAR_DIR") or default_var()) / "images"


def default_var() -> Path:
    """Return `var/` in a source checkout, or the user's data folder for an installed package."""
    if _is_checkout():
        return _ROOT / "var"
    from platformdirs import user_data_path  # lazy: volunteer apps have their own folder

    return user_data_path("pacman-tournament", appauthor=False)


def _is_checkout() -> bool:
    return (_ROOT / "manage.py").is_file()


def store() -> ImageStore:
    return ImageStore(images_folder())


@cache
def recipe() -> Recipe:
    """Return the build recipe for this engine's image, with the modules and layouts to include."""
    _source_stamp()  # It must be older than the sources that are read here.
    modules = sources([_ENTRY, *LAZY_IMPORTS, *FLAT_NAMES.values()], _locate)
    layouts = {f"pacman_engine/layouts/{p.name}": p.read_bytes() for p in _LAYOUTS.glob("*.lay")}
    return Recipe(_ENTRY, {**modules, **layouts}, label=LABEL, documented=(_AGENT_API,))


@cache
def _source_stamp() -> str:
    """Return a hash of the size and times of every file in `pacman_engine` and `pymw_bridge`."""
    files = (line for name in ("pacman_engine", "pymw_bridge") for line in _stamps(_ROOT / name))
    return hashlib.sha256(os.fsencode("\n".join(files))).hexdigest()


def _stamps(folder: os.PathLike[str]) -> Iterator[str]:
    with os.scandir(folder) as entries:
        for entry in entries:
            if entry.is_file():
                found = entry.stat()
                yield f"{entry.path} {found.st_size} {found.st_mtime_ns} {found.st_ctime_ns}"
            elif entry.is_dir() and entry.name != "__pycache__":
                yield from _stamps(entry)


def built_image() -> Image | None:
    """Return the image that was built from this source, if any.

    Reading and hashing the source would take a tenth of a short command's time. The store therefore
    also remembers the image by the files' sizes and times, as Python does for bytecode.
    """
    if found := store().of_recipe(_source_stamp()):
        return found
    if found := store().of_recipe(recipe().key):
        with suppress(OSError):  # The store may be read-only.
            store().index(found, _source_stamp())
    return found


def _locate(module: str) -> Path | None:
    """Return a module's source file for the image, or None if the module is provided elsewhere."""
    if module in _STUBS:
        return _STUBS[module]
    return module_file(_ROOT, module) if module.startswith(_PROJECT_PREFIXES) else None


def current_image(progress: Progress | None = None, *, build: bool = True) -> Image:
    """Return this engine's runtime image, building it if necessary.

    Raises `ImageError` if the build fails, or if the image is missing and `build` is false.
    """
    found = store().of_recipe(recipe().key)
    if found is not None:
        return found
    if not build:
        raise ImageError(
            "The runtime image for this engine has not been built yet. Run `python -m "
            "pacman_engine image build`."
        )
    from pymw_bridge.interpreter.build import ensure  # slow to import and rarely needed

    return ensure(recipe(), store(), progress)


def released_image() -> Image | None:
    """Return this release's expected image if it is stored, for example after a download.

    Return None in a source checkout, whose code may have been edited since the release.
    """
    return None if _is_checkout() else store().get(expected.IMAGE)


def find_image(text: str) -> Image:
    """Return the image with this file name, SHA-256 or SHA-256 prefix, or raise `ImageError`."""
    return store().find(text)
