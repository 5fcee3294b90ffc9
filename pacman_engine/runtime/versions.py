"""The supported engine versions: the current one, and older ones that run from their images.

A version's runtime images contain all of the engine that agents can see. This module holds each
version's settings that apply outside the image. Those settings must not change while the version
may still be in use. Older versions run only in the sandbox, because with other backends the agents
would see the current engine.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from pacman_engine import ENGINE_VERSION, PROTOCOL
from pymw_bridge.interpreter.constants import MEMORY
from pymw_bridge.interpreter.metering import DEFAULT_METERING, Metering

if TYPE_CHECKING:
    from pymw_bridge.interpreter.images import Image

METERED_BACKEND = "wasm"
_LABEL_PREFIX = "pacman_engine"
LABEL = f"{_LABEL_PREFIX} {ENGINE_VERSION}"
"""The label with the engine version, which is embedded in runtime images built from this engine."""
_UNLABELLED_VERSION = "1"


@dataclass(frozen=True)
class Version:
    """The sandbox settings for the runtime images of one engine version.

    - `protocol` is the version of the messages between the referee and the sandbox.
    - `memory` is the sandbox's memory limit in bytes.
    - `metering` sets how much fuel (wasmtime's instruction count) is charged for calls out of the
      sandbox.
    - If `reports_memory_faults` is true, a team whose sandbox dies from lack of memory gets a
      `memory` fault instead of an `exit` fault.
    """

    protocol: int
    memory: int
    metering: Metering
    reports_memory_faults: bool = True


_COSTS = Metering(
    host_call=100_000,
    random_byte=10_000,
    text_byte=10,
    random_limit=65_536,
    text_limit=65_536,
)
VERSIONS = {
    "1": Version(
        protocol=2, memory=256 * 1024 * 1024, metering=_COSTS, reports_memory_faults=False
    ),
    "2": Version(protocol=3, memory=256 * 1024 * 1024, metering=_COSTS),
    ENGINE_VERSION: Version(PROTOCOL, MEMORY, DEFAULT_METERING),
}


def is_supported(version: str, backend: str) -> bool:
    """Return True if this backend can reproduce matches of that engine version exactly."""
    return version == ENGINE_VERSION or (backend == METERED_BACKEND and version in VERSIONS)


def version_of(image: Image | None) -> str:
    """Return the engine version in a runtime image, or this engine's version if `image` is None.

    Returns an empty string if the image contains a different program.
    """
    if image is None:
        return ENGINE_VERSION
    maker, _, version = image.label.partition(" ")
    return version if maker == _LABEL_PREFIX else "" if maker else _UNLABELLED_VERSION
