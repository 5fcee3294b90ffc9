"""Prices, in fuel (instruction count), and size limits for calls from the sandbox to the host."""

from __future__ import annotations

from dataclasses import dataclass

from pymw_bridge.interpreter import constants


@dataclass(frozen=True)
class Metering:
    """Prices, in fuel (instruction count), and size limits for calls from the sandbox to the host.

    The defaults come from `constants`. The values affect what sandboxed code computes. To reproduce
    a stored result, an application must therefore keep these values as well as the runtime image.
    """

    host_call: int = constants.HOST_CALL
    random_byte: int = constants.RANDOM_BYTE
    text_byte: int = constants.TEXT_BYTE
    random_limit: int = constants.RANDOM_LIMIT
    text_limit: int = constants.TEXT_LIMIT


DEFAULT_METERING = Metering()
