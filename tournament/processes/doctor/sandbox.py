"""The `doctor` command's checks of the runtime image and of the support period of wasmtime."""

from __future__ import annotations

from collections.abc import Iterator

from django.core.checks import CheckMessage, Warning
from django.utils import timezone

from pacman_engine.runtime import ImageError, current_image, expected
from pymw_bridge.interpreter.wasmtime_versions import RELEASE, SUPPORTED_UNTIL


def findings() -> list[CheckMessage]:
    return [*_unexpected_image(), *_unsupported_wasmtime()]


def _unexpected_image() -> Iterator[CheckMessage]:
    try:
        built = current_image(build=False).sha256
    except ImageError:  # The status of the backend reports this.
        return
    if built != expected.IMAGE:
        yield Warning(
            f"The runtime image is {built[:12]}, but this version should build "
            f"{expected.IMAGE[:12]}.",
            hint="The site works, but others must download its image to repeat its matches, and "
            "`image verify` fails. Check that the source code is unchanged.",
            id="tournament.W060",
        )


def _unsupported_wasmtime() -> Iterator[CheckMessage]:
    if timezone.localdate() > SUPPORTED_UNTIL:
        yield Warning(
            f"wasmtime {RELEASE}, which runs the sandbox, has had no security fixes since "
            f"{SUPPORTED_UNTIL:%-d %B %Y}.",
            hint="Upgrade the site. See docs/upgrading.md.",
            id="tournament.W061",
        )
