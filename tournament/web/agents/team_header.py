"""Display data for the header that *My team* and a team's public page share."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from django.utils import timezone

from tournament.classroom.teams.ranking import unranked_reason
from tournament.domain.agents import selectors
from tournament.domain.agents.models import Agent, Team
from tournament.domain.tournaments.late_window import offer_to
from tournament.domain.tournaments.team_deadlines import TeamDeadline, open_deadlines
from tournament.pipeline.submissions.uploads import has_unfinished_check
from tournament.results.ratings.leaderboard import LeaderboardLine, leaderboard, line_of

from .trial_progress import trial_progress


class Tab(NamedTuple):
    """A tab of *My team*. A page passes the `key` of its own tab to the header."""

    key: str
    label: str
    url_name: str


TABS = (
    Tab("overview", "Overview", "agents:my_team"),
    Tab("submissions", "Submissions", "agents:submissions"),
    Tab("results", "Results", "agents:results"),
    Tab("statistics", "Statistics", "agents:statistics"),
    Tab("practice", "Practice", "practice:index"),
    Tab("grades", "Grades", "grades:own"),
    Tab("members", "Members", "agents:members"),
)


@dataclass(frozen=True)
class TeamHeader:
    """Template data for `agents/team_header.html`.

    `lines` is the course's leaderboard. `deadlines` are the team's open deadlines, earliest first.
    `is_live` makes the page poll for updates, and `is_public` leaves out the level.
    """

    team: Team
    lines: list[LeaderboardLine]
    active: Agent | None
    deadlines: Sequence[TeamDeadline] = ()
    is_live: bool = False
    is_public: bool = False

    tabs = TABS

    @property
    def active_status(self) -> str:
        """Text to follow the active submission's version, such as "beats 3 of 6"."""
        level = self.active.level if self.active else None
        return str(level) if level else "is active"

    @cached_property
    def next_deadline(self) -> TeamDeadline | None:
        return next((one for one in self.deadlines if not self._is_optional(one)), None)

    def _is_optional(self, deadline: TeamDeadline) -> bool:
        """Return True if the team already has an entry and `deadline` only ends a late window."""
        if not (deadline.is_late_window and deadline.is_overtime):
            return False
        offer = deadline.offer or offer_to(self.team.pk, deadline.tournament, timezone.now())
        return offer is not None and not offer.is_extra_time and offer.playing.has_entered

    @property
    def line(self) -> LeaderboardLine | None:
        return line_of(self.team, self.lines)

    @property
    def is_ranked(self) -> bool:
        return bool(self.line and self.line.rank)

    @cached_property
    def unranked_reason(self) -> str:
        return unranked_reason(self.team)

    @property
    def is_rated(self) -> bool:
        """True if the team has a leaderboard rating that its active submission earned."""
        rating = self.line.rating if self.line and self.line.is_rated else None
        return bool(rating and self.active and rating.version == self.active.version)


def team_header(team: Team) -> TeamHeader:
    """Return the header for the team's own members."""
    active = selectors.playing_agent(team)
    lines, deadlines = leaderboard(course=team.course_id), open_deadlines(team.course, team.pk)
    return TeamHeader(team, lines, active, deadlines, awaits_results(team, active))


def awaits_results(team: Team, active: Agent | None) -> bool:
    """Return True while a check, or the trial of the `active` submission, is in progress."""
    trial = trial_progress(active) if active else None
    return bool(trial and trial.live) or has_unfinished_check(team)
