"""The two cards of the page that compares two teams."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property

from django.contrib.humanize.templatetags.humanize import ordinal

from tournament.core.plurals import counted
from tournament.domain.tournaments.models import Job
from tournament.results.ratings.leaderboard import LeaderboardLine
from tournament.results.ratings.models import TeamRating
from tournament.results.ratings.selectors import TeamComparison
from tournament.web.standings.rating_plots import Axis, Interval
from tournament.web.standings.result_text import likely_ranks_text

_AXIS_PADDING = 0.1


@dataclass(frozen=True)
class ComparedTeam:
    line: LeaderboardLine
    rating: TeamRating
    bar: Interval

    @property
    def details(self) -> str:
        """The team's rank, submission and number of matches. A baseline has no rank."""
        line = self.line
        rank = str(ordinal(line.rank)) if line.rank else ""
        if likely := line.likely_ranks:
            rank += f", {likely_ranks_text(*likely)}"
        matches = counted(self.rating.matches, "match", "matches") if line.is_rated else ""
        return " · ".join(filter(None, (rank, f"v{self.rating.version}", matches)))


@dataclass(frozen=True)
class RecentPairing:
    """A pairing of the compared teams. `score` and `submissions` put the stronger team first."""

    job: Job
    score: str
    submissions: str


@dataclass(frozen=True)
class ComparisonPage:
    """The text that compares two teams. `lines` is the course's leaderboard."""

    comparison: TeamComparison
    lines: Sequence[LeaderboardLine]

    @property
    def title(self) -> str:
        return f"{self.comparison.one.team} vs {self.comparison.other.team}"

    @property
    def has_estimate(self) -> bool:
        return all(rating.matches for rating in self._ratings)

    @property
    def headline(self) -> str:
        ahead, behind = self._ratings
        if not self.has_estimate:
            return "No estimate yet"
        if ahead.points == behind.points:
            return "The two teams are level on the layouts played"
        chance = f"{self.comparison.percent}% chance"
        return f"{chance} that {ahead.team} is stronger on the layouts played"

    @property
    def explanation(self) -> str:
        if not self.has_estimate:
            return (
                "The teams can be compared once both active submissions have played in a"
                " tournament."
            )
        more = self.comparison.more_matches
        if more is None:
            return (
                "The teams are so close that even hundreds of matches would not show which is"
                " stronger."
            )
        if more == 0:
            return "The difference is too large to be explained by luck."
        matches = counted(more, "more match", "more matches")
        return (
            f"The difference could be due to luck. About {matches} between the two teams would"
            " show which is stronger."
        )

    @cached_property
    def axis(self) -> Axis:
        return Axis.around(self._ratings, _AXIS_PADDING)

    @property
    def teams(self) -> list[ComparedTeam]:
        lines = {line.team.pk: line for line in self.lines}
        return [ComparedTeam(lines[one.pk], one, self.axis.interval(one)) for one in self._ratings]

    @property
    def pairings_drawn(self) -> int:
        return self.comparison.tally.drawn + self.comparison.tally.void

    @cached_property
    def recent_pairings(self) -> list[RecentPairing]:
        return [self._recent_pairing(job) for job in self.comparison.jobs]

    @property
    def _ratings(self) -> tuple[TeamRating, TeamRating]:
        return self.comparison.one, self.comparison.other

    def _recent_pairing(self, job: Job) -> RecentPairing:
        sides = [(job.first_wins, job.first_agent), (job.second_wins, job.second_agent)]
        if job.first.team_id != self.comparison.one.pk:
            sides.reverse()
        (won, own), (lost, other) = sides
        return RecentPairing(job, f"{won}\N{EN DASH}{lost}", f"{own} vs {other}")
