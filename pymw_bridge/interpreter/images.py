"""Local store of runtime images, each named by its SHA-256. Old images are never deleted."""

from __future__ import annotations

import hashlib
import re
from dataclasses import dataclass
from pathlib import Path

from pymw_bridge.atomic_file import PUBLIC, write_atomically
from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.labels import read_label

MAX_IMAGE_SIZE = 200_000_000
_NAME = re.compile(r"[0-9a-f]{64}\.wasm")
_MAGIC = b"\0asm"


@dataclass(frozen=True)
class Image:
    """A runtime image: CPython and a program, built into one WebAssembly component."""

    sha256: str
    path: Path

    @property
    def size(self) -> int:
        """The file size in bytes."""
        return self.path.stat().st_size

    @property
    def label(self) -> str:
        """The label embedded in the image file, or "" if it has none or is unreadable."""
        try:
            return read_label(self.path)
        except OSError:
            return ""

    def read(self) -> bytes:
        """Return the content. Raises `ImageError` if it is unreadable or has the wrong hash."""
        try:
            data = self.path.read_bytes()
        except OSError as error:
            raise ImageError(
                f"Cannot read the runtime image {self.path}: {error.strerror}."
            ) from error
        if hashlib.sha256(data).hexdigest() != self.sha256:
            raise ImageError(
                f"The runtime image {self.path} is damaged. Delete it and build it again."
            )
        return data


class ImageStore:
    """A folder of runtime images, indexed by the hash of each image's build inputs."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder

    def all(self) -> list[Image]:
        """Return all stored images, newest first."""
        paths = [p for p in self.folder.glob("*.wasm") if _NAME.fullmatch(p.name)]
        paths.sort(key=lambda path: path.stat().st_mtime, reverse=True)
        return [Image(path.stem, path) for path in paths]

    def get(self, sha256: str) -> Image | None:
        path = self.folder / f"{sha256}.wasm"
        if not _NAME.fullmatch(path.name) or not path.is_file():
            return None
        return Image(sha256, path)

    def find(self, text: str) -> Image:
        """Return the image identified by a file path, a SHA-256 or a unique prefix of a SHA-256.

        A file is also copied into the store, so that it can later be found by its hash. Raises
        `ImageError` if there is no unique match.
        """
        if re.fullmatch(r"[0-9a-f]{8,64}", text):
            found = [image for image in self.all() if image.sha256.startswith(text)]
            if len(found) == 1:
                return found[0]
            if found:
                raise ImageError(
                    f"Several runtime images have a hash that starts with {text}. Give more digits."
                )
        path = Path(text)
        if path.is_file():
            return self._from_file(path)
        raise ImageError(
            f"The runtime image {text} was not found on this machine. Download the image from the"
            " site that ran the match, and pass the path of the downloaded file."
        )

    def _from_file(self, path: Path) -> Image:
        if path.stat().st_size > MAX_IMAGE_SIZE:
            raise ImageError(f"{path} is too large to be a runtime image.")
        data = path.read_bytes()
        if not data.startswith(_MAGIC):
            raise ImageError(f"{path} is not a runtime image: it is not a WebAssembly file.")
        try:
            return self.keep(data)
        except OSError:  # The store is not writable, so use the file where it is.
            return Image(hashlib.sha256(data).hexdigest(), path.absolute())

    def of_recipe(self, key: str) -> Image | None:
        """Return the image built from the `Recipe` whose hash is `key`, if any."""
        try:
            sha256 = (self._recipes / key).read_text("ascii").strip()
        except OSError:
            return None
        return self.get(sha256)

    @property
    def _recipes(self) -> Path:
        return self.folder / "recipes"

    def add(self, data: bytes, recipe_key: str) -> Image:
        """Store an image and index it under `recipe_key`, the hash of its build inputs."""
        image = self.keep(data)
        self.index(image, recipe_key)
        return image

    def index(self, image: Image, key: str) -> None:
        """Make `of_recipe(key)` return a stored image. May raise `OSError`."""
        self._recipes.mkdir(exist_ok=True)
        write_atomically(self._recipes / key, image.sha256.encode(), PUBLIC)

    def keep(self, data: bytes) -> Image:
        """Store an image unless it is already stored, and return it. May raise `OSError`."""
        sha256 = hashlib.sha256(data).hexdigest()
        found = self.get(sha256)
        if found is not None:
            return found
        self.folder.mkdir(parents=True, exist_ok=True)
        path = self.folder / f"{sha256}.wasm"
        write_atomically(path, data, PUBLIC)
        return Image(sha256, path)
