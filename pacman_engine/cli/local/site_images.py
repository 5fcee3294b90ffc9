"""Downloading a site's runtime images into this computer's image store."""

from __future__ import annotations

import hashlib
import re
import sys
from typing import TYPE_CHECKING

from pacman_engine.cli.progress import Progress
from pacman_engine.client.errors import ClientError

if TYPE_CHECKING:
    from pacman_engine.runtime import Image


def site_image(site_url: str, sha256: str) -> Image:
    """Return the image with this SHA-256, and download it from the site unless it is stored.

    Raises `ClientError`, whose code is `image-missing` if the site does not have the image.
    """
    from pacman_engine.runtime import store

    if found := store().get(sha256):
        return found
    name = f"the runtime image {sha256[:12]}"
    print(f"Downloading {name} from {site_url} (first time only)", file=sys.stderr, flush=True)
    try:
        data = _download(site_url, sha256)
    except ClientError as error:
        if error.status == 404:
            raise ClientError(f"{site_url} does not have {name}.", "image-missing") from error
        raise ClientError(f"Cannot download {name}. {error}", error.code) from error
    if hashlib.sha256(data).hexdigest() != sha256:
        raise ClientError(
            f"The download of {name} has the wrong SHA-256, so it was discarded. Try again, and "
            "tell your instructor if this keeps happening.",
            "image-damaged",
        )
    try:
        return store().keep(data)
    except OSError as error:
        raise ClientError(
            f"Cannot save {name} in {store().folder}: {error.strerror}. Free some space, or set "
            "IMAGES_DIR to another folder.",
            "image-not-saved",
        ) from error


def _download(site_url: str, sha256: str) -> bytes:
    from pacman_engine.client.connection import Connection  # slow to import and rarely needed
    from pymw_bridge.interpreter.images import MAX_IMAGE_SIZE

    connection, url = Connection(site_url), f"{site_url}/images/{sha256}.wasm"
    length = connection.request("HEAD", url).headers.get("Image-Length", "")
    size = int(length) if re.fullmatch("[1-9][0-9]{0,9}", length) else MAX_IMAGE_SIZE
    progress = Progress("Downloading", bar=True)
    try:
        return connection.download(
            url,
            max_bytes=MAX_IMAGE_SIZE,
            progress=lambda done: progress(min(1.0, done / size), f"{done / 1e6:.0f} MB"),
        )
    finally:
        progress.done()
