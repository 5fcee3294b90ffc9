"""Request timings recorded during a load test, and the statistics derived from them."""

from __future__ import annotations

import statistics
from collections.abc import Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any

__all__ = ["Kind", "Sample", "Samples", "percentile"]

_MAX_ERRORS = 5  # error messages that are stored


class Kind(StrEnum):
    """The type of a BOINC request."""

    SCHEDULER = "scheduler"
    UPLOAD = "upload"


@dataclass(frozen=True, slots=True)
class Sample:
    """One completed request, with its start and end on the monotonic clock.

    `reported` and `sent` are the numbers of BOINC results that the client reported and that the
    server sent.
    """

    kind: Kind
    began: float
    ended: float
    reported: int = 0
    sent: int = 0


@dataclass(slots=True)
class Samples:
    """The requests of one measurement, the number of failures and the first few error messages."""

    began: float
    ended: float = 0.0
    requests: list[Sample] = field(default_factory=list)
    failures: int = 0
    errors: list[str] = field(default_factory=list)

    def add(self, sample: Sample) -> None:
        self.requests.append(sample)

    def fail(self, message: str) -> None:
        self.failures += 1
        self.errors = [*self.errors, message][:_MAX_ERRORS]

    def summary(self, windows: int) -> dict[str, Any]:
        """Return the throughput and latency statistics of the recorded requests.

        The rates of sent and reported results are given for each of `windows` equal time windows.
        Request rates and latencies are given by type of request. Rates are per second, and
        latencies are in milliseconds.
        """
        length = (self.ended - self.began) / windows
        parts = [self._window(number, length) for number in range(windows)]
        return {
            "seconds": self.ended - self.began,
            "failures": self.failures,
            "errors": self.errors,
            "sent": [sum(each.sent for each in part) / length for part in parts],
            "reported": [sum(each.reported for each in part) / length for part in parts],
            "requests": {kind: self._rate(kind) for kind in Kind},
            "latency": {kind: _latency(self._times(kind)) for kind in Kind},
        }

    def _window(self, number: int, length: float) -> list[Sample]:
        start = self.began + number * length
        return [each for each in self.requests if start <= each.ended < start + length]

    def _rate(self, kind: Kind) -> float:
        return len(self._times(kind)) / (self.ended - self.began)

    def _times(self, kind: Kind) -> list[float]:
        return [1e3 * (each.ended - each.began) for each in self.requests if each.kind == kind]


def percentile(values: Sequence[float], share: float) -> float:
    """Return the percentile of `values` at the fraction `share` (0.99 for p99), or 0.0 if empty."""
    ordered = sorted(values)
    index = max(0, min(len(ordered) - 1, round(share * len(ordered)) - 1))
    return ordered[index] if ordered else 0.0


def _latency(times: Sequence[float]) -> dict[str, float]:
    return {
        "median": statistics.median(times) if times else 0.0,
        "p99": percentile(times, 0.99),
        "most": max(times, default=0.0),
    }
