"""A course's game in sentences, for its rules page and the Rules panel of the *Play* page."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from pacman_engine.match.game import DEFAULT_GAME
from pacman_engine.rules import Rules, text
from pacman_engine.state import AGENTS
from pacman_engine.teams.limits import TimeLimits
from tournament.core.plurals import counted
from tournament.domain.games.models import CourseGame


class Topic(NamedTuple):
    """A paragraph about the game. `anchor` names the guide's section that has the details."""

    title: str
    anchor: str
    text: str


@dataclass(frozen=True)
class GameDescription:
    game: CourseGame

    @cached_property
    def _rules(self) -> Rules:
        return self.game.rule_set

    @cached_property
    def _limits(self) -> TimeLimits:
        return TimeLimits.parse(self.game.limits)

    @property
    def title(self) -> str:
        return text.title(self._rules)

    @property
    def goal(self) -> str:
        home = " and carry it home" if self._rules.carries_food else ""
        return f"Goal: eat food on the other half{home}."

    @property
    def differences(self) -> str:
        """How the course's game differs from the default, such as "full sight", or ""."""
        length, is_usual = self.game.length, self._limits == DEFAULT_GAME.limits
        parts = (
            text.changes_phrase(self._rules),
            "" if length == DEFAULT_GAME.length else f"{length:,} moves per match",
            "" if is_usual else "its own time limits",
            "a course library" if self.game.library else "",
        )
        return "; ".join(filter(None, parts))

    @property
    def topics(self) -> list[Topic]:
        said = text.sentences(self._rules)
        sides = (
            "Red (agents 0 and 2) defends the left half, and blue (1 and 3) the right. An agent is "
            "a ghost on its own half and a Pacman on the other."
        )
        ghosts = (
            "A ghost eats a Pacman that it meets, which then returns to its start. A capsule "
            f"scares each opponent for {self._rules.scared_time} of its moves, and a scared ghost "
            "can be eaten."
        )
        return [
            Topic("Food", "scoring-and-winning", said["food"]),
            Topic("Sides", "the-board", f"{sides} {said['starter']}"),
            Topic(
                "Ghosts and capsules",
                "moving-eating-and-capsules",
                f"{ghosts} {said['kill_points']}",
            ),
            Topic("Sight", "what-agents-can-see", f"{said['sight']} {said['distances']}"),
            Topic("End of a match", "scoring-and-winning", self._ending()),
            Topic("Time", "limits", self._times()),
            Topic("Forfeits", "forfeits", said["forfeit_points"]),
        ]

    def _ending(self) -> str:
        length, collected = (
            self.game.length,
            "brought home" if self._rules.carries_food else "eaten",
        )
        per_agent = f"{'about ' if length % AGENTS else ''}{round(length / AGENTS):,} per agent"
        return (
            f"A match ends after {length:,} moves ({per_agent}), or when a team has {collected} "
            f"all but {self._rules.min_food} dots. The team with more points wins."
        )

    def _times(self) -> str:
        limits = self._limits
        return (
            f"Each agent has {limits.startup:g} s to start and {limits.warning:g} s per move. It "
            f"times out after {counted(limits.warnings, 'slower move')}, one that takes over "
            f"{limits.move:g} s, or {limits.total:g} s in total."
        )
