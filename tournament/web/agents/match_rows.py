"""The rows of a team's list of matches, for its page and for the index of its replays."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from tournament.domain.tournaments.models import Job, Match, Ruling
from tournament.domain.tournaments.states import STARTED_STATES
from tournament.results.team_matches import TeamMatches
from tournament.web.agents.team_results import MatchResult, PairingResult, pairing_results

MatchKey = tuple[int, int]
"""The IDs of a match and of its job, which are the columns `KEY`."""
KEY = ("pk", "job")


@dataclass(frozen=True)
class MatchRow:
    selection: TeamMatches
    pairing: PairingResult
    outcome: MatchResult

    @property
    def match(self) -> Match:
        return self.outcome.match

    @property
    def job(self) -> Job:
        return self.pairing.job

    @property
    def _is_first(self) -> bool:
        return self.job.first.team_id == self.selection.team.pk

    @property
    def version(self) -> int:
        """The number of the team's submission that played."""
        return (self.job.first_agent if self._is_first else self.job.second_agent).version

    @property
    def tag(self) -> str:
        return self.outcome.tag or ("Opponent forfeited" if self.match.end == "fault" else "")

    @property
    def is_hidden(self) -> bool:
        """True if only staff can see the match."""
        return not self.job.tournament.shows(self.job.finished_at)

    @property
    def uncounted_reason(self) -> str:
        """The reason why the match does not count for the team, or "" if it counts."""
        job = self.job
        if self.match.ruling == Ruling.ANNULLED:
            return "match annulled"
        if not job.counts:
            return "pairing annulled" if job.annulled else "team removed"
        if not self.pairing.counts:
            is_replaced = job.first_replaced_id if self._is_first else job.second_replaced_id
            return "submission replaced" if is_replaced else "opponent catching up"
        if job.tournament.state in STARTED_STATES or self.selection.tournament:
            return ""
        return "tournament cancelled"


def match_rows(selection: TeamMatches, keys: Sequence[MatchKey]) -> list[MatchRow]:
    """Return a row for each of the selection's matches in `keys`, in their order."""
    sides = ("first", "second", "first_replaced", "second_replaced")
    jobs = (
        Job.objects.filter(pk__in={job for _, job in keys})
        .select_related(*(f"{side}__agent" for side in sides))
        .prefetch_related("tournament", "first__team", "second__team")
        .defer("spec", "former", "hosts")
    )
    rows = {
        outcome.match.pk: MatchRow(selection, pairing, outcome)
        for pairing in pairing_results(selection.team, jobs)
        for outcome in pairing.matches
    }
    return [rows[pk] for pk, _ in keys if pk in rows]  # A job may have been requeued since.
