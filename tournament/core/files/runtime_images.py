"""Access to the WebAssembly runtime images stored on this machine."""

from __future__ import annotations

from django.conf import settings

from pymw_bridge.interpreter.images import ImageStore

MISSING_IMAGE_ADVICE = (
    "Copy the image's .wasm file into IMAGES_DIR, then resume the tournament. You can get the "
    "file from a backup, from the previous server, or from anyone who downloaded it from the "
    "Runtime image page."
)


def store() -> ImageStore:
    return ImageStore(settings.IMAGES)
