"""Read-only queries for stored ratings. The fitting is done in `recompute`."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from django.db.models import Q

from pacman_engine.job.documents import MATCHES_PER_JOB
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import Job, Tournament
from tournament.domain.tournaments.visibility import public_jobs
from tournament.results.standings.aggregates import COUNTED, COUNTS_FOR
from tournament.results.standings.models import TeamTotals
from tournament.results.standings.points import Tally
from tournament.results.standings.selectors import StandingsLine, entries_of

from .models import TeamRating, TournamentRating, VersionRating
from .rank_ranges import matches_to_decide

MAX_RECENT = 12


@dataclass(frozen=True)
class TeamComparison:
    """A comparison of two rated teams, of which `one` is the stronger.

    `tally` is the record of `one` against `other` over all their submissions. `jobs` lists their
    recent pairings.
    """

    one: TeamRating
    other: TeamRating
    tally: Tally
    jobs: list[Job]

    @property
    def percent(self) -> int:
        return self.one.strength.percent_stronger_than(self.other.strength)

    @property
    def matches_drawn(self) -> int:
        return MATCHES_PER_JOB * self.tally.jobs - self.tally.matches_won - self.tally.matches_lost

    @property
    def more_matches(self) -> int | None:
        return matches_to_decide(self.one.strength, self.other.strength, self.one.drawing)


def compare_teams(ratings: Iterable[TeamRating]) -> TeamComparison:
    one, other = sorted(ratings, key=lambda rating: -rating.mean)
    against = TeamTotals.objects.filter(team=one.team).values_list("against", flat=True).first()
    own = dict(entries_of(one.team).values_list("tournament", "pk")[:MAX_RECENT])
    theirs = list(other.team.entries.filter(tournament__in=own).values_list("pk", flat=True))
    ours = own.values()
    met = Q(COUNTS_FOR["first"], first__in=ours, second__in=theirs)
    met |= Q(COUNTS_FOR["second"], first__in=theirs, second__in=ours)
    jobs = Job.objects.filter(COUNTED, public_jobs(), met).defer("spec").order_by("-pk")
    jobs = jobs.select_related("tournament", "first__agent__team", "second__agent__team")
    jobs = jobs.select_related("first_replaced__agent__team", "second_replaced__agent__team")
    return TeamComparison(
        one, other, Tally(*(against or {}).get(str(other.pk), ())), list(jobs[:MAX_RECENT])
    )


def plausible_ranks(
    tournament: Tournament, lines: Iterable[StandingsLine]
) -> dict[int, tuple[int, int]]:
    """Map entry IDs to plausible `(best, worst)` ranks, widened to include the actual rank."""
    if tournament.is_live or tournament.withholds:
        return {}
    rated = TournamentRating.objects.filter(tournament=tournament)
    places = rated.values_list("places", flat=True).first() or {}
    found = {line.entry.pk: (line, places.get(str(line.entry.pk))) for line in lines if line.rank}
    return {
        line.entry.pk: (min(ends[0], line.rank), max(min(ends[1], len(found)), line.rank))
        for line, ends in found.values()
        if ends and line.rank
    }


def latest_versions(team: Team) -> list[VersionRating]:
    """Return the ratings of a team's most recently played submissions, oldest first."""
    rated = VersionRating.objects.filter(agent__team=team).select_related("agent")
    return list(rated.order_by("-last")[:MAX_RECENT])[::-1]
