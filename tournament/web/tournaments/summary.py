"""The one-line summary below a tournament's name."""

from __future__ import annotations

from tournament.core.plurals import counted
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.labels import (
    COMPUTED_BY_PHRASES,
    computed_by_choices,
    effective_computed_by,
)
from tournament.domain.tournaments.models import Tournament


def summary(tournament: Tournament) -> str:
    """Return a summary of the tournament's size, format and rules."""
    parts = [
        *_size_and_format(tournament),
        counted(tournament.rounds, "round"),
        f"{tournament.rules} rules",
        f"{tournament.length} moves per match",
        COMPUTED_BY_PHRASES[effective_computed_by(tournament)] if computed_by_choices() else "",
    ]
    return " · ".join(part for part in parts if part)


def _size_and_format(tournament: Tournament) -> list[str]:
    teams = tournament.entries.count()
    if teams and tournament.system == System.BASELINES:
        baselines = tournament.entries.filter(team__is_baseline=True).count()
        return [f"{counted(teams - baselines, 'team')} against {counted(baselines, 'baseline')}"]
    return [
        counted(teams, "team") if teams else "",
        "" if tournament.system == System.ROUND_ROBIN else tournament.get_system_display(),
    ]
