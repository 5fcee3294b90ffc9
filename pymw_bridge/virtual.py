"""Simulated volunteer hosts, each with a speed and periods of being offline."""

from __future__ import annotations

import itertools
import random
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field

__all__ = ["Timeline", "VirtualHost", "flaky_trace", "make_hosts"]

Segment = tuple[float, float]  # (duration in seconds, fraction of the CPU that is available)


class Timeline:
    """A simulated host's availability over virtual time.

    `segments` is an endless sequence of consecutive periods, and is read lazily. Each period is a
    `(duration in seconds, fraction of the CPU that is available)` pair.
    """

    def __init__(self, segments: Iterable[Segment]) -> None:
        self._source = iter(segments)
        self._ends: list[tuple[float, float]] = []  # (end time, available fraction) per segment

    def _segments_from(self, moment: float) -> Iterator[tuple[float, float, float]]:
        """Yield the periods from `moment` on, as `(start, end, available fraction of the CPU)`."""
        begin = 0.0
        for number in itertools.count():
            if number == len(self._ends):
                length, fraction = next(self._source)
                self._ends.append((begin + length, fraction))
            end, fraction = self._ends[number]
            if end > moment:
                yield max(begin, moment), end, fraction
            begin = end

    def available(self, moment: float) -> bool:
        """Return True if the host can compute at the given virtual time."""
        return next(self._segments_from(moment))[2] > 0

    def next_available(self, moment: float) -> float:
        """Return the earliest time, at or after `moment`, at which the host can compute."""
        return next(begin for begin, _, part in self._segments_from(moment) if part > 0)

    def finish(self, moment: float, work: float) -> float:
        """Return the time at which `work` CPU seconds are complete, if started at `moment`."""
        for begin, end, fraction in self._segments_from(moment):
            done = (end - begin) * fraction
            if done >= work:
                return begin + (work / fraction if fraction else 0.0)
            work -= done
        raise AssertionError("a timeline must be infinite")


@dataclass(eq=False)
class VirtualHost:
    """A simulated volunteer's computer.

    - `speed`: the CPU seconds of work that the host completes per second.
    - `trace`: `(seconds, fraction of the CPU available)` pairs that repeat endlessly. At least one
      fraction must be above 0.
    - `error_rate`: the probability that a task ends with an error.
    - `loss_rate`: the probability that a task is never returned.

    `seed` and `name` together determine all random events.
    """

    name: str
    speed: float = 1.0
    trace: Iterable[Segment] = ((3600.0, 1.0),)
    error_rate: float = 0.0
    loss_rate: float = 0.0
    seed: int = 0
    tasks_done: int = 0
    busy_seconds: float = 0.0
    timeline: Timeline = field(init=False)
    rng: random.Random = field(init=False)

    def __post_init__(self) -> None:
        segments = self.trace
        if isinstance(segments, list | tuple):
            if not any(length > 0 and part > 0 for length, part in segments):
                raise ValueError(f"host {self.name} would never be available")
            segments = itertools.cycle(segments)
        if self.speed <= 0:
            raise ValueError(f"host {self.name}: speed must be positive, not {self.speed}")
        self.timeline = Timeline(segments)
        self.rng = random.Random(f"{self.seed}/{self.name}/lots")  # noqa: S311 - only a simulation

    @property
    def _speed(self) -> float:
        """Alias of `speed` for legacy PyMW programs."""
        return self.speed

    def __repr__(self) -> str:
        return f"<VirtualHost {self.name} speed {self.speed:g}>"


def flaky_trace(seed: int, name: str, availability: float, session: float) -> Iterator[Segment]:
    """Yield endless `(seconds, CPU fraction)` pairs for a host that is online at random times.

    `availability` is the share of the time that the host is online. Each online period lasts
    `session` seconds on average.
    """
    rng = random.Random(f"{seed}/{name}/trace")  # noqa: S311 - only a simulation
    absence = session * (1 - availability) / availability
    while True:
        yield rng.expovariate(1 / session) + 1.0, 1.0
        if absence > 0:
            yield rng.expovariate(1 / absence) + 1.0, 0.0


def make_hosts(
    number: int,
    *,
    seed: int = 0,
    availability: float = 1.0,
    session: float = 4 * 3600.0,
    spread: float = 0.0,
    error_rate: float = 0.0,
    loss_rate: float = 0.0,
) -> list[VirtualHost]:
    """Create `number` simulated hosts with the same settings.

    `spread` is the most that a host's random speed may differ from 1. For example, 0.5 gives speeds
    between 0.5 and 1.5.
    """
    if not 0 < availability <= 1:
        raise ValueError(f"availability must be greater than 0 and at most 1, not {availability}")
    hosts = []
    for index in range(number):
        name = f"host-{index + 1}"
        rng = random.Random(f"{seed}/{name}/speed")  # noqa: S311 - only a simulation
        hosts.append(
            VirtualHost(
                name,
                speed=1.0 + spread * rng.uniform(-1, 1),
                trace=flaky_trace(seed, name, availability, session),
                error_rate=error_rate,
                loss_rate=loss_rate,
                seed=seed,
            )
        )
    return hosts
