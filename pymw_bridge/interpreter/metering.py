"""Fuel costs and size limits for a guest's calls to host functions."""

from __future__ import annotations

from dataclasses import dataclass

from pymw_bridge.interpreter import constants


@dataclass(frozen=True)
class Metering:
    """Fuel costs and size limits for host functions. The defaults come from `constants`.

    Code that stores results must keep these values for as long as it keeps the runtime images that
    produced the results.
    """

    host_call: int = constants.HOST_CALL
    random_byte: int = constants.RANDOM_BYTE
    text_byte: int = constants.TEXT_BYTE
    random_limit: int = constants.RANDOM_LIMIT
    text_limit: int = constants.TEXT_LIMIT


DEFAULT_METERING = Metering()
