"""The values that a course and its site offer for a tournament's settings."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from functools import cached_property
from typing import Any

from django.conf import settings
from django.db.models import Count, Exists, OuterRef, Q

from pacman_engine.layout import Layout, load_layout
from pacman_engine.layouts.maze_names import Maze, is_maze
from pacman_engine.rules.options import PRESETS
from tournament.core.database.folding import Folded
from tournament.core.sandbox_backends import BackendStatus, offered_backends
from tournament.domain.agents.models import PLAYS, Agent, Team
from tournament.domain.agents.ranking import ranked
from tournament.domain.agents.states import AgentState
from tournament.domain.courses.models import AnyCourse, Course, key_of
from tournament.domain.games.comparison import GameFields
from tournament.domain.games.labels import rules_label
from tournament.domain.games.models import CourseGame
from tournament.domain.games.selectors import game_of
from tournament.domain.layouts.models import CourseLayout
from tournament.domain.layouts.selectors import built_in_layouts
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.labels import computed_by_choices
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.seed_sources import season_key
from tournament.domain.tournaments.settings_table import LIMITS, SETTINGS, Backend
from tournament.domain.tournaments.states import STARTED_STATES, UPCOMING_STATES
from tournament.domain.tournaments.visibility_settings import visibility_settings


class SettingChoices:
    """Choices and defaults that depend on a course.

    `earlier` has the settings that are being edited or copied. Their teams and layouts stay on
    offer, even if a new tournament could not choose them.
    """

    def __init__(self, course: AnyCourse, earlier: Mapping[str, Any] | None = None) -> None:
        self.course, self.earlier = course, earlier or {}

    @cached_property
    def game(self) -> CourseGame:
        return game_of(self.course)

    @cached_property
    def game_fields(self) -> GameFields:
        retired = {row.name for row in self._own if row.retired}
        offered = [one.name for one in self._layouts if one.name not in retired]
        return GameFields.of(self.game, offered)

    @cached_property
    def offered(self) -> dict[str, Mapping[Any, str]]:
        """A `{value: label}` mapping of the available choices, for each setting by name."""
        backends = SETTINGS["backend"].choices
        rules = [*PRESETS, self.game.rules, self.earlier.get("rules") or self.game.rules]
        return {
            **{name: one.choices for name, one in SETTINGS.items() if one.choices},
            "rules": {name: rules_label(name) for name in rules},
            "teams": {key: name for key, name, _ in self._teams},
            "baselines": {key: name for key, name, is_baseline in self._teams if is_baseline},
            "seeded_from": {"": "The leaderboard", **self._seeding_sources},
            "layouts": {layout.name: _layout_label(layout) for layout in self.layouts},
            "backend": {one.name: backends[one.name] for one in self.backends if _is_usable(one)},
            "computed_by": computed_by_choices(),
        }

    @cached_property
    def layouts(self) -> list[Layout]:
        named = [*as_settings(vars(self.game))["layouts"], *self.earlier.get("layouts", ())]
        return [*self._layouts, *map(load_layout, dict.fromkeys(filter(is_maze, named)))]

    @property
    def unavailable(self) -> set[str]:
        """The names of the settings that this site does not have."""
        return set() if self.offered["computed_by"] else {"computed_by"}

    @property
    def defaults(self) -> dict[str, Any]:
        return {name: one.default for name, one in SETTINGS.items()} | {
            **as_settings(vars(self.game_fields) | {"maze_dialect": self.game.maze_dialect}),
            "backend": settings.SANDBOX,
            "computed_by": next(iter(self.offered["computed_by"]), None),
        }

    @cached_property
    def backends(self) -> list[BackendStatus]:
        return offered_backends()

    @cached_property
    def ready_teams(self) -> tuple[int, int]:
        """The numbers of student teams and of baselines that can play in the sandbox now."""
        ready = Agent.objects.filter(state=AgentState.READY, native_only=False)
        has_one = Exists(ready.filter(team=OuterRef("pk")))
        teams = Team.objects.filter(PLAYS, ranked(), has_one, course=self.course).order_by()
        counts = dict(teams.values_list("is_baseline").annotate(Count("pk", distinct=True)))
        return counts.get(False, 0), counts.get(True, 0)

    def count_teams(
        self, teams: Collection[int] | None, baselines: Collection[int] | None
    ) -> tuple[int, int]:
        """Count the (student teams, baselines) that the `teams` and `baselines` settings select."""
        if teams is not None:
            chosen = set(teams) & self.offered["baselines"].keys()
            return len(set(teams) - chosen), len(chosen)
        if baselines is not None:
            return self.ready_teams[0], len(baselines)
        return self.ready_teams

    @cached_property
    def _teams(self) -> list[tuple[int, str, bool]]:
        # A first submission that is still being checked may be ready by the start.
        has_submitted = Q(agents__state__in=[AgentState.READY, AgentState.CHECKING])
        has_submitted |= Q(pk__in=self.earlier.get("teams") or ())
        teams = Team.objects.filter(has_submitted, course=self.course).distinct()
        return list(teams.order_by(Folded("name"), "pk").values_list("pk", "name", "is_baseline"))

    @cached_property
    def _seeding_sources(self) -> dict[str, str]:
        found = Q(state__in=STARTED_STATES) | Q(slug=self.earlier.get("seeded_from") or "")
        found |= Q(state__in=UPCOMING_STATES, series=None) & ~Q(system=System.KNOCKOUT)
        rows = Tournament.objects.filter(found, course=self.course).values_list("slug", "name")
        series = Course.objects.filter(pk=key_of(self.course), series__isnull=False)
        leagues = series.order_by("series").values_list("series", "series__name")
        return {season_key(pk): f"{name} (whole season)" for pk, name in leagues} | dict(rows)

    @cached_property
    def _layouts(self) -> list[Layout]:
        kept = {*self.earlier.get("layouts", ()), *self.game.layouts}
        own = [row.layout for row in self._own if not row.retired or row.name in kept]
        return own + built_in_layouts(self._own)

    @cached_property
    def _own(self) -> list[CourseLayout]:
        return list(CourseLayout.objects.filter(course=self.course))


def stored_settings(tournament: Tournament) -> dict[str, Any]:
    """Return a tournament's settings in the form that `validate` accepts."""
    stored = vars(tournament)
    teams = list(tournament.teams.values_list("pk", flat=True)) if tournament.pk else []
    return {name: stored[name] for name in SETTINGS if name in stored} | {
        "teams": None if tournament.all_ready else teams,
        **as_settings(stored),
        **visibility_settings(tournament),
    }


def as_settings(fields: Mapping[str, Any]) -> dict[str, Any]:
    """Convert a game's or tournament's stored fields to the form settings named in `GAME`.

    The maze dialect defaults to the first maze's. Mazes of other dialects are listed as layouts.
    """
    mazes = {name: Maze.named(name) for name in fields["layouts"] if is_maze(name)}
    dialect = fields.get("maze_dialect") or next((one.dialect for one in mazes.values()), None)
    seeds = {name: one.seed for name, one in mazes.items() if one.dialect == dialect}
    return {
        "rules": fields["rules"],
        "length": fields["length"],
        **{name: fields["limits"].get(name, SETTINGS[name].default) for name in LIMITS},
        "layouts": [name for name in fields["layouts"] if name not in seeds],
        "mazes": list(seeds.values()),
        **({"maze_dialect": dialect} if dialect else {}),
    }


def with_mazes(layouts: Collection[str], seeds: Iterable[int], dialect: str) -> list[str]:
    """Return `layouts` plus the names of the mazes that `seeds` generate, with mazes last.

    The order matters, because it affects which layouts each job gets.
    """
    plain = [name for name in layouts if not is_maze(name)]
    return list(dict.fromkeys([*plain, *(Maze(one, dialect).name for one in seeds), *layouts]))


def _is_usable(status: BackendStatus) -> bool:
    # The sandbox can be chosen before its image is built. The image is needed only at the start.
    return status.complete or status.name == Backend.WASM


def _layout_label(layout: Layout) -> str:
    return f"{layout.name} ({layout.width}\N{MULTIPLICATION SIGN}{layout.height})"
