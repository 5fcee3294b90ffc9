"""Values over the frames of a match, as runs: ``[value, frames, value, frames, …]``."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, groupby, repeat
from typing import TypeVar

V = TypeVar("V", int, str)


def packed(values: Iterable[V]) -> list[V | int]:
    """The runs of equal values."""
    return [part for value, run in groupby(values) for part in (value, len(list(run)))]


def unpacked(runs: Sequence[V | int]) -> Iterator[V]:
    """The value of each frame."""
    pairs = zip(runs[::2], runs[1::2], strict=True)
    return chain.from_iterable(repeat(value, frames) for value, frames in pairs)  # type: ignore[arg-type]
