"""Choosing a tournament's next pairings, in every format.

The next pairings are those that the format requires but that have no job yet. The same calculation
therefore covers the start, later rounds, late entries and an interrupted start.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from itertools import product
from typing import NamedTuple

from django.utils import timezone

from pacman_engine.job.random_choices import JobRandom
from tournament.core.exact_numbers import Exact
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.formats import System, round_robin
from tournament.domain.tournaments.models import Entry, Job, Tournament
from tournament.domain.tournaments.states import ENTERED, OPEN_JOB_STATES
from tournament.pipeline.knockout_work import knockout_work
from tournament.pipeline.planning import swiss
from tournament.pipeline.planning.seed_ranking import leaderboard_ranks
from tournament.results.ratings.bradley_terry import UNKNOWN, Fit
from tournament.results.ratings.pair_counts import count_job_outcomes
from tournament.results.standings import aggregates, tournament_formats
from tournament.results.standings.scoring import Scoring

UNDECIDED_IN_KNOCKOUT = (
    "The knockout cannot go on, because a pairing could not be played. Re-run or annul that"
    " pairing, and then resume the tournament."
)


class PlannedPairing(NamedTuple):
    round: int
    first: Entry
    second: Entry
    one_sided: bool = False
    extra: int = 0


class _ExistingJob(NamedTuple):
    round: int
    first: int
    second: int
    one_sided: bool = False
    extra: int = 0
    first_replaced: int | None = None
    second_replaced: int | None = None

    def sides(self) -> Iterator[tuple[int, int]]:
        """Yield (entry ID, opponent's entry ID) for each entry that the job counts for."""
        if not self.first_replaced:
            yield self.first, self.second
        if not (self.one_sided or self.second_replaced):
            yield self.second, self.first


@dataclass(frozen=True)
class PairingStep:
    """The pairings that can be created next.

    `changed` lists the tournament entries (participating teams) that received a bye or qualified
    for the final. `remaining` is the number of pairings that will follow, if the format knows it.
    `blocker` is the reason why the tournament cannot go on without an instructor.
    """

    pairings: list[PlannedPairing] = field(default_factory=list)
    changed: list[Entry] = field(default_factory=list)
    is_round: bool = False  # a round must be stored in a single transaction
    is_last: bool = False
    changed_jobs: list[Job] = field(default_factory=list)
    remaining: int | None = None
    blocker: str = ""


def assign_groups(tournament: Tournament, teams: Sequence[Team]) -> dict[int, int]:
    """Assign teams to groups, and return a dict from team ID to group number.

    Teams are sorted by leaderboard rank, with ties broken at random. They are then dealt to the
    groups back and forth (1, 2, 3, 3, 2, 1, ... for three groups). The dict is empty unless the
    tournament uses the group format.
    """
    if tournament.system != System.GROUPS:
        return {}
    ranks = leaderboard_ranks(tournament)
    order = sorted(
        (ranks.get(team.pk, len(ranks) + 1), _tiebreaker(tournament, team, number), team.pk)
        for number, team in enumerate(teams, 1)
        if not team.is_baseline
    )
    groups = range(1, tournament.schedule.groups(len(order)) + 1)
    snake = [*groups, *reversed(groups)]
    return {team: snake[place % len(snake)] for place, (*_, team) in enumerate(order)}


def _tiebreaker(tournament: Tournament, team: Team, entry: int) -> int:
    """Return the random number that breaks ties for `team`, whose entry number is `entry`.

    In an incremental tournament, the number depends only on the secret and the team's name. The
    next run therefore breaks ties in the same way.
    """
    if tournament.incremental:
        return JobRandom(tournament.secret, "", "pairing").number(2**64, team.name)
    return JobRandom(tournament.secret, tournament.slug, "pairing").number(2**64, entry)


class Pairer:
    """Computes the next pairings from a snapshot of a tournament, including its hidden results."""

    def __init__(self, tournament: Tournament) -> None:
        self.tournament = tournament.in_full()
        entries = tournament.entries.filter(ENTERED)
        self.entries = list(entries.select_related("team", "agent").order_by("number"))
        self.teams = [entry for entry in self.entries if not entry.team.is_baseline]
        rows = tournament.jobs.values_list(*_ExistingJob._fields)
        self.jobs = list(map(_ExistingJob._make, rows))
        self._last_extra = {job[:3]: job.extra for job in self.jobs if job.extra}
        open_jobs = tournament.jobs.filter(state__in=OPEN_JOB_STATES)
        self.has_open_jobs = bool(self.jobs) and open_jobs.exists()

    def next_step(self) -> PairingStep:
        if self.tournament.is_knockout:
            return self._next_knockout_step()
        missing = list(self._missing_pairings())
        is_swiss = self.tournament.system == System.SWISS
        has_groups = len({entry.group for entry in self.teams}) > 1
        final_pending = has_groups and not any(entry.in_final_since for entry in self.teams)
        if missing or self.has_open_jobs or not (is_swiss or final_pending):
            return PairingStep(missing, is_last=not (is_swiss or final_pending))
        return self._next_swiss_step() if is_swiss else self._choose_finalists()

    def _next_knockout_step(self) -> PairingStep:
        work, by_seed = knockout_work(self.tournament), {one.number: one for one in self.entries}
        return PairingStep(
            [PlannedPairing(number, by_seed[a], by_seed[b]) for number, a, b in work.needed],
            is_round=True,
            is_last=not work.later,
            changed_jobs=work.changed_jobs,
            remaining=work.later,
            blocker=UNDECIDED_IN_KNOCKOUT if work.is_blocked else "",
        )

    def _missing_pairings(self) -> Iterator[PlannedPairing]:
        """Yield the fixed pairings for which one or both teams have no job that counts for them.

        A team that joined late needs a result against each regular opponent, but no team needs a
        result against it.
        """
        counted = {(job.round, *side) for job in self.jobs for side in job.sides()}
        for number, first, second, *_ in self._fixed_pairings():
            needed = [
                (own, other)
                for own, other in ((first, second), (second, first))
                if not other.joined_late and (number, own.pk, other.pk) not in counted
            ]
            if needed:
                yield self._pairing(number, *needed[0], one_sided=len(needed) == 1)

    def _pairing(
        self, number: int, first: Entry, second: Entry, *, one_sided: bool
    ) -> PlannedPairing:
        if not (one_sided and first.one_sided):
            return PlannedPairing(number, first, second, one_sided)
        extra = self._last_extra.get((number, first.pk, second.pk), 0) + 1
        return PlannedPairing(number, first, second, one_sided, extra)

    def _fixed_pairings(self) -> Iterator[PlannedPairing]:
        """Yield the pairings that do not depend on any future result."""
        rounds = self.tournament.rounds
        if self.tournament.system == System.ROUND_ROBIN:
            yield from self._round_robin(self.entries)
            return
        baselines = [entry for entry in self.entries if entry.team.is_baseline]
        meetings = rounds if self.tournament.system == System.BASELINES else 1
        for number, baseline, team in product(range(1, meetings + 1), baselines, self.teams):
            yield PlannedPairing(number, team, baseline)
        for group in sorted({entry.group for entry in self.teams} - {0}):
            yield from self._round_robin([one for one in self.teams if one.group == group])
        yield from self._round_robin([one for one in self.teams if one.in_final_since], rounds)

    def _round_robin(self, entries: list[Entry], after: int = 0) -> Iterator[PlannedPairing]:
        for number in range(1, self.tournament.rounds + 1):
            for first, second in round_robin(len(entries), number):
                yield PlannedPairing(after + number, entries[first], entries[second])

    def _tiebreaker(self, entry: Entry) -> int:
        return _tiebreaker(self.tournament, entry.team, entry.number)

    def _choose_finalists(self) -> PairingStep:
        """Promote the best teams of each group to the final, breaking ties at random."""
        by_key = {entry.pk: entry for entry in self.teams}
        best: list[Entry] = []
        played = aggregates.counted_results(self.tournament)
        for places in tournament_formats.stages(self.tournament, self.teams, played).values():
            places.sort(key=lambda one: (one.rank, self._tiebreaker(by_key[one.key])))
            best += [by_key[place.key] for place in places[: self.tournament.finalists]]
        for entry in best:
            entry.in_final_since = timezone.now()
        return PairingStep(changed=best, is_last=not best)

    def _next_swiss_step(self) -> PairingStep:
        """Pair the next Swiss round, after any make-up pairings of teams that missed a round."""
        teams = {entry.pk for entry in self.teams}
        jobs = [job for job in self.jobs if job.second in teams]
        jobs += [_ExistingJob(n, one.pk, swiss.BYE) for one in self.teams for n, _ in one.byes]
        met = {frozenset((job.first, job.second)) for job in jobs if not job.extra}
        faced = {side for job in jobs for side in job.sides()}
        paired = {(job.round, own) for job in jobs for own, _ in job.sides()}
        last = max((job.round for job in jobs), default=0)
        active = {entry.pk: entry for entry in self.teams if entry.is_active}
        for number in range(1, last + 1):
            behind = [key for key in active if (number, key) not in paired]
            if pairings := list(self._make_up_pairings(number, behind, active, met, faced)):
                return PairingStep(pairings, is_round=True)
        active = {key: entry for key, entry in active.items() if not entry.joined_late}
        on_time = sum(job.round == 1 and not job.one_sided for job in jobs)
        rounds = self.tournament.schedule.swiss_rounds(2 * on_time or len(active))
        if last >= rounds or len(active) < 2:
            return PairingStep(is_last=True)
        points = self._points(last + 1, active)
        pairs = swiss.pair(list(points), points, met, rounds)
        with_bye = [active[one] for one, other in pairs if other == swiss.BYE]
        for entry in with_bye:
            entry.add_bye(last + 1)
        pairings = [
            PlannedPairing(last + 1, active[a], active[b]) for a, b in pairs if b != swiss.BYE
        ]
        return PairingStep(pairings, with_bye, is_round=True, is_last=not pairs)

    def _make_up_pairings(
        self,
        number: int,
        behind: list[int],
        active: dict[int, Entry],
        met: set[frozenset[int]],
        faced: set[tuple[int, int]],
    ) -> Iterator[PlannedPairing]:
        """Yield make-up pairings for the teams in `behind`, which missed round `number`.

        Each team gets the closest opponent, by the standings before that round, that it has not
        played. `met` has the pairs that played in the regular schedule. For a one-sided (late)
        entry, only `faced` counts, which has the opponents of its current submission.
        """
        points = self._points(number, active) if behind else {}
        for own, key in ((place, key) for place, key in enumerate(points) if key in behind):
            entry = active[key]
            distances = [
                (abs(points[other] - points[key]), abs(place - own), other)
                for place, other in enumerate(points)
                if other != key
                and not (
                    (key, other) in faced if entry.one_sided else frozenset((key, other)) in met
                )
            ]
            if distances:
                *_, other = min(distances)
                one_sided = other not in behind or entry.one_sided or active[other].one_sided
                met.add(frozenset((key, other)))
                yield self._pairing(number, entry, active[other], one_sided=one_sided)
                done = (key,) if one_sided else (key, other)
                behind[:] = [one for one in behind if one not in done]

    def _points(self, before: int, active: dict[int, Entry]) -> dict[int, Exact]:
        """Return the points before round `before` by entry ID, best first.

        Ties are broken by rating and then at random.
        """
        played = aggregates.counted_results(self.tournament)
        jobs = [job for job in played if job.round < before or job.second not in active]
        table = tournament_formats.swiss_tallies(self.tournament, self.entries, jobs, before)
        strengths = Fit(count_job_outcomes(jobs)).strengths
        points = {key: Scoring.of(self.tournament).points(table[key]) for key in active}

        def sort_key(key: int) -> tuple[Exact, float, int]:
            strength = round(strengths.get(key, UNKNOWN).mean, 2)
            return points[key], strength, self._tiebreaker(active[key])

        return {key: points[key] for key in sorted(active, key=sort_key, reverse=True)}
