"""Prices, in fuel (instruction count), and size limits for calls from the sandbox to the host."""

from __future__ import annotations

from dataclasses import dataclass

from pymw_bridge.interpreter import constants


@dataclass(frozen=True)
class Metering:
    """Prices, in fuel (instruction count), and size limits for calls from the sandbox to the host.

    The defaults come from `constants`. Code that stores results must keep these values for as long
    as it keeps the runtime images that produced the results.
    """

    host_call: int = constants.HOST_CALL
    random_byte: int = constants.RANDOM_BYTE
    text_byte: int = constants.TEXT_BYTE
    random_limit: int = constants.RANDOM_LIMIT
    text_limit: int = constants.TEXT_LIMIT


DEFAULT_METERING = Metering()
