"""Run-length encoding of per-frame values as a flat list, `[value, count, value, count, …]`."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, groupby, repeat
from typing import TypeVar

V = TypeVar("V", int, str)


def encode_runs(values: Iterable[V]) -> list[V | int]:
    return [part for value, run in groupby(values) for part in (value, len(list(run)))]


def decode_runs(runs: Sequence[V | int]) -> Iterator[V]:
    pairs = zip(runs[::2], runs[1::2], strict=True)
    return chain.from_iterable(repeat(value, frames) for value, frames in pairs)  # type: ignore[arg-type]
