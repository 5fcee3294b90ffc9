"""The deadline and game of each tournament that is open for submissions, for *Course rules*."""

from __future__ import annotations

from typing import NamedTuple

from tournament.domain.courses.models import Course
from tournament.domain.games.comparison import GameFields
from tournament.domain.games.labels import game_values, joined
from tournament.domain.games.models import CourseGame
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.team_deadlines import TeamDeadline, open_deadlines

_MAX_LAYOUTS = 20


class UpcomingTerms(NamedTuple):
    """An upcoming tournament's deadline. `game` says how its game differs from the course's."""

    deadline: TeamDeadline
    game: str


def upcoming_terms(course: Course, game: CourseGame, team: int | None) -> list[UpcomingTerms]:
    found = open_deadlines(course, team)
    layouts = set(GameFields.of(game).layouts) if found else set()
    return [UpcomingTerms(one, _game(one.tournament, game, layouts)) for one in found]


def _game(tournament: Tournament, game: CourseGame, layouts: set[str]) -> str:
    usual, own = game_values(game), game_values(tournament)
    differences = [f"{label}: {text}" for label, text in own.items() if text != usual[label]]
    if set(tournament.layouts) != layouts:
        differences.append(f"Layouts: {joined(tournament.layouts, _MAX_LAYOUTS)}")
    if not differences:
        return "it uses the game above"
    return f"it differs from the game above ({'; '.join(differences)})"
