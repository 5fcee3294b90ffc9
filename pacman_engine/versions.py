"""The versions of the engine whose matches this one plays: its own, and older ones in their images.

What agents see of a version is in its runtime images. What the host does around an image is written
here, and stays as it was for as long as somebody may want to play in it. So older versions are
played in the sandbox only: elsewhere agents would see this engine.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from pacman_engine import ENGINE_VERSION
from pacman_engine.fuel import METERED_BACKEND
from pacman_engine.teams.runners.wire import PROTOCOL
from pymw_bridge.interpreter.constants import MEMORY
from pymw_bridge.interpreter.metering import TODAY, Metering

if TYPE_CHECKING:
    from pymw_bridge.interpreter.images import Image

_MAKER = "pacman_engine"
LABEL = f"{_MAKER} {ENGINE_VERSION}"
"""What an image of this engine says of itself."""
_UNLABELLED = "1"


@dataclass(frozen=True)
class Version:
    """What the host keeps to for the images of one engine version.

    ``protocol`` is that of the messages between referee and guest, ``memory`` the most bytes of a
    guest, ``metering`` what it pays for host functions. ``tells_memory``: whether a guest that
    breaks down for want of memory has a fault of that kind, not ``exit``.
    """

    protocol: int
    memory: int
    metering: Metering
    tells_memory: bool = True


_COSTS = Metering(
    host_call=100_000,
    random_byte=10_000,
    text_byte=10,
    random_limit=65_536,
    text_limit=65_536,
)
VERSIONS = {
    "1": Version(protocol=2, memory=256 * 1024 * 1024, metering=_COSTS, tells_memory=False),
    "2": Version(protocol=3, memory=256 * 1024 * 1024, metering=_COSTS),
    ENGINE_VERSION: Version(PROTOCOL, MEMORY, TODAY),
}


def is_played(version: str, backend: str) -> bool:
    """Whether matches of an engine version are played here exactly as by that engine."""
    return version == ENGINE_VERSION or (backend == METERED_BACKEND and version in VERSIONS)


def version_of(image: Image | None) -> str:
    """The engine version of what is played in an image, or in none; empty if that is no game."""
    if image is None:
        return ENGINE_VERSION
    maker, _, version = image.label.partition(" ")
    return version if maker == _MAKER else "" if maker else _UNLABELLED
