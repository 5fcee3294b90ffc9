"""How many jobs each system has, and round robins in an order that lets every team play early."""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import chain

from django.db import models

Pairing = tuple[int, int]
MAX_JOBS = 20_000
MAX_TEAMS = 1_000


class System(models.TextChoices):
    ROUND_ROBIN = "round_robin", "Round robin"
    SWISS = "swiss", "Swiss"
    GROUPS = "groups", "Groups and a final"


@dataclass(frozen=True)
class Schedule:
    """Outside a round robin baselines are not paired: every team meets each of them once."""

    system: str = System.ROUND_ROBIN
    rounds: int = 1
    group_size: int = 10
    finalists: int = 1  # of each group

    def jobs(self, teams: int, baselines: int = 0) -> int:
        """worst-case.js computes the same."""
        if self.system == System.ROUND_ROBIN:
            return job_count(teams + baselines, self.rounds)
        if self.system == System.SWISS:
            return teams * baselines + teams // 2 * self.swiss_rounds(teams)
        groups = self.groups(teams)
        sizes = [(teams + place) // groups for place in range(groups)]
        final = sum(min(size, self.finalists) for size in sizes) if groups > 1 else 0
        return teams * baselines + sum(job_count(size, self.rounds) for size in (*sizes, final))

    def swiss_rounds(self, teams: int) -> int:
        """No more than it takes until all have met."""
        return min(self.rounds, teams - 1 + teams % 2)

    def groups(self, teams: int) -> int:
        return -(-teams // self.group_size)

    def most_teams(self, baselines: int = 0) -> int:
        sizes = range(1, MAX_TEAMS + 1)
        return bisect_right(sizes, MAX_JOBS, key=lambda teams: self.jobs(teams, baselines))


def job_count(teams: int, rounds: int) -> int:
    """How many jobs `rounds` round robins of `teams` teams have."""
    return rounds * teams * (teams - 1) // 2


def most_teams(rounds: int = 1) -> int:
    """How many teams can meet each other so often in one tournament."""
    return Schedule(rounds=rounds).most_teams()


def round_robin(teams: int, number: int) -> Iterator[Pairing]:
    """Yields each pairing of `range(teams)` exactly once, as (first, second).

    `number` is the round, from 1; every second round swaps first and second, so that over an even
    number of rounds nobody is named first more often than their opponent.
    """
    for first, second in chain.from_iterable(legs(teams)):
        yield (first, second) if number % 2 else (second, first)


def legs(teams: int) -> Iterator[list[Pairing]]:
    """The circle method: one seat stays, the others move on by one after every leg."""
    seats: list[int | None] = list(range(teams))
    if teams % 2:
        seats.append(None)
    half = len(seats) // 2
    for leg in range(len(seats) - 1):
        tables = enumerate(zip(seats[:half], reversed(seats[half:]), strict=True))
        # Alternating the sides spreads "first" evenly over the legs.
        yield [
            (near, far) if (leg + table) % 2 == 0 else (far, near)
            for table, (near, far) in tables
            if near is not None and far is not None
        ]
        seats = [seats[0], seats[-1], *seats[1:-1]]
