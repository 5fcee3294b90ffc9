"""The one-line summary below a tournament's name."""

from __future__ import annotations

from collections import Counter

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
    entrants = Counter(tournament.entries.values_list("team__is_baseline", flat=True))
    teams, baselines = counted(entrants[False], "team"), counted(entrants[True], "baseline")
    if entrants and tournament.system == System.BASELINES:
        return [f"{teams} against {baselines}"]
    size = f"{teams} and {baselines}" if entrants[True] else teams
    return [
        size if entrants else "",
        "" if tournament.system == System.ROUND_ROBIN else tournament.get_system_display(),
    ]
