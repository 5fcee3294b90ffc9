"""The name of a downloaded replay."""

from __future__ import annotations

from tournament.domain.agents.file_names import spelt
from tournament.domain.tournaments.models import Match


def replay_name(match: Match) -> str:
    """Return a file name with both teams' current names, which no other match has."""
    name = spelt(f"{match.red.team.name} {match.blue.team.name} {match.job_id} {match.number}")
    return f"{name}.json"
