"""Check that a value consists only of JSON types.

This module also runs inside the WebAssembly sandbox, so it may import only the standard library.
"""

from __future__ import annotations

import math
from typing import Any

MAX_DEPTH = 100


def check_plain(value: Any, depth: int = MAX_DEPTH) -> None:
    """Raise TypeError unless the value survives a JSON round trip unchanged.

    The allowed types are None, bool, int, finite float, str, list, and dict with str keys.
    """
    if depth < 0:
        raise TypeError("the value is nested too deeply, or contains itself")
    kind = type(value)
    if kind is dict:
        for key, item in value.items():
            if type(key) is not str:
                raise TypeError(f"JSON keys must be strings, but a dict has the key {key!r}")
            check_plain(item, depth - 1)
    elif kind is list:
        for item in value:
            check_plain(item, depth - 1)
    elif kind is float and not math.isfinite(value):
        raise TypeError(f"JSON cannot represent {value!r}")
    elif kind not in (type(None), bool, int, float, str):
        raise TypeError(
            f"JSON cannot represent the type {kind.__qualname__}; convert the value first (for"
            " example, a tuple to a list)"
        )
