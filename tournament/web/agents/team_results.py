"""Display data for a team's pairings and matches, from that team's point of view."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable
from dataclasses import dataclass

from django.db.models import Exists, OuterRef, Q

from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import Entry, Fault, Job, Match
from tournament.domain.tournaments.models.matches import Ruling, Winner
from tournament.domain.tournaments.selectors import recent_jobs
from tournament.domain.tournaments.visibility import public_jobs
from tournament.results.standings.aggregates import COUNTED, COUNTS_FOR
from tournament.web.standings.team_pairings import counts_for_team, opponent_in, side_played


@dataclass(frozen=True)
class MatchResult:
    """A match. `result` is "won", "drawn", "lost" or "void", and includes any ruling."""

    match: Match
    side: str
    result: str
    is_forfeit: bool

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
        """The reason for an annulment, or else a remark on how a close pairing was decided."""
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
        is_first = jobs[match.job_id].first.team_id == team.pk
        side = side_played(match.red_is_first, is_first=is_first)
        result = _match_result(side, match.winner, match.ruling, match.end)
        matches[match.job_id].append(MatchResult(match, side, result, match.is_forfeit))
    return [_pairing(job, team, matches[job.pk]) for job in jobs.values()]


def match_counts(entry: Entry) -> Counter[str]:
    """Count a team's matches in one tournament by `MatchResult.result`."""
    own = Q(COUNTS_FOR["first"], first=entry) | Q(COUNTS_FOR["second"], second=entry)
    jobs = Job.objects.filter(COUNTED, public_jobs(), own)
    rows = jobs.order_by().values_list(
        "first", "matches__red_is_first", "matches__winner", "matches__ruling", "matches__end"
    )
    return Counter(
        _match_result(side_played(red_is_first, is_first=first == entry.pk), winner, ruling, end)
        for first, red_is_first, winner, ruling, end in rows
    )


def _pairing(job: Job, team: Team, matches: list[MatchResult]) -> PairingResult:
    is_first = job.first.team_id == team.pk
    results = {"first" if is_first else "second": "won", "draw": "drawn", "void": "void"}
    opponent = opponent_in(job, is_first=is_first)
    counts = counts_for_team(job, is_first=is_first)
    return PairingResult(job, opponent.team, results.get(job.outcome, "lost"), matches, counts)


def _match_result(side: str, winner: str, ruling: str, end: str) -> str:
    if ruling == Ruling.ANNULLED or (end == "void" and not ruling):
        return "void"
    return {side: "won", str(Winner.DRAW): "drawn"}.get(ruling or winner, "lost")
