"""The probability and sampling helpers of the students' `util` module.

Each function consumes exactly as many random numbers as its counterpart in the Berkeley contest.
"""

from __future__ import annotations

import random
from collections.abc import Iterable, Sequence
from typing import Any

from pacman_engine.agent_api.counter import Counter
from pacman_engine.agent_api.keyword_aliases import accept_both_keyword_styles


@accept_both_keyword_styles
def normalize(vectorOrCounter: Any) -> Any:
    """Return a copy of a list or `Counter` scaled to sum to 1, or the argument itself if it sums to
    0.
    """
    if isinstance(vectorOrCounter, Counter):
        total = float(vectorOrCounter.totalCount())
        if total == 0:
            return vectorOrCounter
        return Counter({key: value / total for key, value in vectorOrCounter.items()})
    total = float(sum(vectorOrCounter))
    return [value / total for value in vectorOrCounter] if total else vectorOrCounter


def sample(distribution: Any, values: Sequence[Any] | None = None) -> Any:
    """Return one value sampled from a distribution, using one random number.

    `distribution` is either a `Counter` or dictionary, whose items are sorted by key first, or a
    list of probabilities for `values`.
    """
    distribution, values = _split(distribution, values)
    scale = sum(distribution)
    if scale in (0, 1):
        scale = 1
    else:  # Like `normalize`, but only the weights that are read are divided.
        distribution, scale = list(distribution), float(scale)
    choice, index = random.random(), 0
    total = distribution[0] / scale
    while choice > total:
        index += 1
        total += distribution[index] / scale
    return values[index]


def _split(distribution: Any, values: Sequence[Any] | None) -> tuple[list[Any], Sequence[Any]]:
    if type(distribution) is Counter:  # The usual case. Sorting only the keys is faster.
        keys = sorted(distribution)
        return [distribution[key] for key in keys], keys
    if isinstance(distribution, dict):
        items = sorted(distribution.items())
        return [value for _, value in items], [key for key, _ in items]
    return distribution, () if values is None else values


def sampleFromCounter(ctr: Counter) -> Any:
    """Return a random key of the `Counter`, weighted by its value. Uses one random number."""
    return sample(ctr)


def nSample(distribution: Sequence[float], values: Sequence[Any], n: int) -> list[Any]:
    """Return `n` random samples from `values`, where `values[i]` has the weight `distribution[i]`.

    The samples are in the same order as `values`. The call consumes `n` random numbers.
    """
    if sum(distribution) != 1:
        distribution = normalize(distribution)
    draws = sorted(random.random() for _ in range(n))
    samples: list[Any] = []
    index, total = 0, distribution[0]
    while len(samples) < n:
        if draws[len(samples)] < total:
            samples.append(values[index])
        else:
            index += 1
            total += distribution[index]
    return samples


def getProbability(value: Any, distribution: Iterable[float], values: Iterable[Any]) -> float:
    """Return the probability of `value`, where `distribution` lists the probabilities
    of `values`.
    """
    return sum((p for p, known in zip(distribution, values, strict=False) if known == value), 0.0)


def flipCoin(p: float) -> bool:
    """Return True with probability `p`. Uses one random number."""
    return random.random() < p


def chooseFromDistribution(distribution: Any) -> Any:
    """Sample one element from a `Counter`, a dictionary or a list of `(probability, element)`
    pairs.
    """
    if isinstance(distribution, dict):
        return sample(distribution)
    draw, base = random.random(), 0.0
    for probability, element in distribution:
        base += probability
        if draw <= base:
            return element
    return None
