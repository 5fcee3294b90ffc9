"""Tournament formats, their job counts, and round robins in which every team plays early."""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import chain

from django.db import models

from tournament.domain.tournaments.bracket import MAX_KNOCKOUT_TEAMS

Pairing = tuple[int, int]
MAX_JOBS = 20_000
MAX_TEAMS = 1_000
WIN_POINTS, DRAW_POINTS, MAX_POINTS = 3, 1, 100


class System(models.TextChoices):
    ROUND_ROBIN = "round_robin", "Round robin"
    SWISS = "swiss", "Swiss"
    GROUPS = "groups", "Groups and a final"
    BASELINES = "baselines", "Against baselines only"
    KNOCKOUT = "knockout", "Knockout"


class RankedBy(models.TextChoices):
    PAIRINGS = "pairings", "Pairings"
    MATCHES = "matches", "Matches"
    SCORE = "score", "Average score"


@dataclass(frozen=True)
class Schedule:
    """A tournament's format and its parameters.

    In the Swiss and group formats, baselines (the course's reference opponents) are not paired like
    teams. Instead, every team meets each baseline once. In the baselines-only format, every team
    meets each baseline once per round, and there are no other pairings. In a knockout, baselines do
    not play.
    """

    system: str = System.ROUND_ROBIN
    rounds: int = 1
    group_size: int = 10
    finalists: int = 1  # per group
    top: int | None = None  # the most teams that qualify for a knockout
    third_place: bool = False

    def jobs(self, teams: int, baselines: int = 0) -> int:
        """Return the number of jobs for `teams` student teams and `baselines` reference teams.

        `worst-case.js` repeats this calculation in the browser, so keep the two in sync.
        """
        if self.system == System.ROUND_ROBIN:
            return job_count(teams + baselines, self.rounds)
        if self.system == System.BASELINES:
            return teams * baselines * self.rounds
        if self.system == System.KNOCKOUT:  # without tie-breaks
            teams = self.qualified(teams)
            return max(0, teams - 1) + (self.third_place and teams >= 4)
        if self.system == System.SWISS:
            return teams * baselines + teams // 2 * self.swiss_rounds(teams)
        groups = self.groups(teams)
        sizes = [(teams + place) // groups for place in range(groups)]
        final = sum(min(size, self.finalists) for size in sizes) if groups > 1 else 0
        return teams * baselines + sum(job_count(size, self.rounds) for size in (*sizes, final))

    def swiss_rounds(self, teams: int) -> int:
        """Return the number of Swiss rounds, capped at the number needed for all teams to meet."""
        return min(self.rounds, teams - 1 + teams % 2)

    def qualified(self, teams: int) -> int:
        return min(teams, self.top or teams)

    def groups(self, teams: int) -> int:
        return -(-teams // self.group_size)

    def max_teams(self, baselines: int = 0) -> int:
        if self.system == System.KNOCKOUT:
            return MAX_KNOCKOUT_TEAMS
        sizes = range(1, MAX_TEAMS + 1)
        return bisect_right(sizes, MAX_JOBS, key=lambda teams: self.jobs(teams, baselines))


def job_count(teams: int, rounds: int) -> int:
    return rounds * teams * (teams - 1) // 2


def max_teams(rounds: int = 1) -> int:
    return Schedule(rounds=rounds).max_teams()


def round_robin(teams: int, number: int) -> Iterator[Pairing]:
    """Yield each pairing of `range(teams)` exactly once, as (first, second).

    `number` is the round, starting at 1. Even rounds swap the two teams, so over an even number of
    rounds each team is first as often as its opponent.
    """
    for first, second in chain.from_iterable(legs(teams)):
        yield (first, second) if number % 2 else (second, first)


def legs(teams: int) -> Iterator[list[Pairing]]:
    """Yield the legs of a round robin. A leg is a list of pairings in which no team appears twice.

    This is the circle method: one position is fixed, and the others rotate after every leg.
    """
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
