"""The beginning that several names in a download share."""

from __future__ import annotations

from collections.abc import Collection


def common_prefix(names: Collection[str]) -> str:
    first, last = min(names), max(names)
    pairs = enumerate(zip(first, last, strict=False))
    return first[: next((at for at, (one, other) in pairs if one != other), len(first))]
