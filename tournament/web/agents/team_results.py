"""Display data for a team's pairings and matches, from that team's point of view."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable
from dataclasses import dataclass

from django.db.models import Exists, OuterRef, Q

from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import Entry, Fault, Job, Match
from tournament.domain.tournaments.rulings import (
    MATCH_COLUMNS,
    pairing_result_for,
    result_for,
    team_result,
)
from tournament.domain.tournaments.selectors import recent_jobs
from tournament.domain.tournaments.visibility import public_jobs
from tournament.results.standings.aggregates import COUNTED, COUNTS_FOR


@dataclass(frozen=True)
class MatchResult:
    """A match. `result` is "won", "drawn", "lost" or "void", and includes any ruling."""

    match: Match
    side: str
    result: str
    is_forfeit: bool

    @property
    def lead(self) -> int | None:
        """The score from the team's side, or None if a ruling has replaced it."""
        if self.match.ruling:
            return None
        return self.match.score if self.side == "red" else -self.match.score

    @property
    def score(self) -> str:
        """The `lead` with its sign, or "" if there is none."""
        if self.lead is None:
            return ""
        return f"{self.lead:+}".replace("-", "\N{MINUS SIGN}") if self.lead else "0"

    @property
    def tag(self) -> str:
        if self.match.ruling:
            return "Ruling"
        return "Forfeit" if self.is_forfeit else ""


@dataclass(frozen=True)
class PairingResult:
    """A pairing and its matches. `result` is "won", "drawn", "lost" or "void".

    `counts` is False if the pairing is not part of the team's standings.
    """

    job: Job
    opponent: Team
    result: str
    matches: list[MatchResult]
    counts: bool

    @property
    def is_decided_by_score(self) -> bool:
        return self.result in ("won", "lost") and self.job.first_wins == self.job.second_wins

    @property
    def note(self) -> str:
        """The reason why the pairing was annulled, "on score difference" for a tie-break, or ""."""
        if self.job.annulled:
            return self.job.annulled
        return "on score difference" if self.counts and self.is_decided_by_score else ""


def recent_pairings(team: Team, limit: int) -> list[PairingResult]:
    """Return the team's latest pairings with public results, newest first."""
    return pairing_results(team, recent_jobs(team, limit))


def pairing_results(team: Team, shown: Iterable[Job]) -> list[PairingResult]:
    jobs = {job.pk: job for job in shown}
    own_faults = Fault.objects.filter(match=OuterRef("pk"), entry__team=team)
    found = Match.objects.filter(job__in=jobs).defer("fuel").order_by("number")
    matches = defaultdict(list)
    for match in found.annotate(is_forfeit=Exists(own_faults)):
        match.job = jobs[match.job_id]
        result = result_for(match, match.job.entry_of(team.pk))
        cell = MatchResult(match, result.side, result.ruled, match.is_forfeit)
        matches[match.job_id].append(cell)
    return [_pairing(job, team, matches[job.pk]) for job in jobs.values()]


def match_counts(entry: Entry) -> Counter[str]:
    """Count a team's matches in one tournament by `MatchResult.result`."""
    own = Q(COUNTS_FOR["first"], first=entry) | Q(COUNTS_FOR["second"], second=entry)
    jobs = Job.objects.filter(COUNTED, public_jobs(), own)
    rows = jobs.order_by().values_list("first", *(f"matches__{name}" for name in MATCH_COLUMNS))
    return Counter(team_result(first == entry.pk, *match).ruled for first, *match in rows)


def _pairing(job: Job, team: Team, matches: list[MatchResult]) -> PairingResult:
    own = job.entry_of(team.pk)
    opponent, counts = job.opponent_of(own.pk), job.counts and job.counts_for(own.pk)
    return PairingResult(job, opponent.team, pairing_result_for(job, own), matches, counts)
