"""The container's entry point: copy the runtime image into the data volume, then run a command.

The volume keeps the runtime images of all versions, so a tournament that started before an upgrade
can finish and its matches can still be verified.
"""

from __future__ import annotations

import os
import sys
from pathlib import Path

from django.core.exceptions import ImproperlyConfigured

from pacman_engine.runtime import ImageError, recipe, store
from pymw_bridge.interpreter.images import ImageStore
from tournament.core import env

BUNDLED = ImageStore(Path(__file__).parents[2] / "runtime-images")


def install_runtime_image(bundled: ImageStore, volume: ImageStore) -> None:
    """Copy this version's runtime image into `volume`, unless it has one for the same sources."""
    key = recipe().key
    image = bundled.of_recipe(key)
    if image is not None and volume.of_recipe(key) is None:
        volume.add(image.read(), key)


def main(command: list[str]) -> None:
    if not command:
        sys.exit("Give a command to run, such as: manage.py up")
    if command[1:2] != ["restore"]:  # A backup contains its own runtime images.
        try:
            var = env.private_directory("VAR_DIR", Path("var"))
            env.exported_path("IMAGES_DIR", var / "images")
            install_runtime_image(BUNDLED, store())
        except (OSError, ImageError, ImproperlyConfigured) as error:
            sys.exit(
                f"Cannot copy the runtime image into the data volume. {error}\n"
                f"Check that /data has free space and that user {os.getuid()} can write to it."
            )
    try:
        os.execvp(command[0], command)
    except OSError as error:
        sys.exit(
            f"Cannot run {command[0]}: {error.strerror}. The site's commands start with "
            "manage.py, for example: manage.py doctor"
        )


if __name__ == "__main__":
    main(sys.argv[1:])
