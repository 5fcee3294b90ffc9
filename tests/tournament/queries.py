"""Queries with which tests inspect the site's state."""

from __future__ import annotations

from datetime import datetime

from tournament.domain.agents.models import Agent
from tournament.domain.courses.models import AnyCourse
from tournament.domain.files.references import REFERENCES
from tournament.domain.tournaments.deadlines import active_extensions
from tournament.domain.tournaments.entrants import agents_of, entrants_of
from tournament.domain.tournaments.models import Tournament
from tournament.results.statistics.overview import Overview
from tournament.web.statistics.scopes import course_scope


def referenced_files() -> set[str]:
    """Return the digests of all files that must be kept."""
    return {digest for reference in REFERENCES for digest in reference.read()}


def playing_agents(tournament: Tournament) -> list[Agent]:
    """Return the submission that plays for each team in the tournament, ordered by team name."""
    return agents_of(entrants_of(tournament))


def extended_teams(tournament: Tournament) -> dict[int, datetime]:
    """Return the extended deadlines that still apply, keyed by team ID.

    Accommodations are included.
    """
    return dict(active_extensions().filter(tournament=tournament).values_list("team", "until"))


def matches_in_statistics(course: AnyCourse) -> int:
    """Return the number of matches that the statistics page of a course covers."""
    return Overview(course_scope(course).tournaments).total.matches
