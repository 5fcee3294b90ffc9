"""Display data for the header that all tabs of *My team* share."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from tournament.domain.agents import selectors
from tournament.domain.agents.models import Agent, Team
from tournament.domain.tournaments.team_deadlines import TeamDeadline, open_deadlines
from tournament.pipeline.submissions.uploads import has_unfinished_check
from tournament.results.ratings.leaderboard import LeaderboardLine, leaderboard, line_of


@dataclass(frozen=True)
class TeamHeader:
    """Template data for `agents/team_header.html`.

    `lines` is the course's leaderboard. `deadlines` are the team's open deadlines, earliest first.
    `is_checking` is True while a submission's check is unfinished.
    """

    team: Team
    lines: list[LeaderboardLine]
    active: Agent | None
    deadlines: Sequence[TeamDeadline]
    is_checking: bool

    @property
    def line(self) -> LeaderboardLine | None:
        return line_of(self.team, self.lines)

    @property
    def is_rated(self) -> bool:
        """True if the stored rating is that of the active submission, and it has played."""
        rating = self.line.rating if self.line and self.line.is_rated else None
        return bool(rating and self.active and rating.version == self.active.version)


def team_header(team: Team) -> TeamHeader:
    return TeamHeader(
        team,
        leaderboard(course=team.course_id),
        selectors.playing_agent(team),
        open_deadlines(team.course, team.pk),
        has_unfinished_check(team),
    )
