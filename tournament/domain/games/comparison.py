"""Comparison of a tournament's settings with those of its course's game."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

from pacman_engine.teams.limits import TimeLimits
from tournament.domain.games.models import CourseGame
from tournament.domain.games.selectors import game_layout_names

LABELS = {"rules": "rules", "length": "match length", "limits": "time limits", "layouts": "layouts"}


@dataclass(frozen=True)
class GameFields:
    """The fields that a game shares with a tournament, with all defaults filled in."""

    rules: str
    length: int
    limits: dict[str, Any]
    layouts: list[str]

    @classmethod
    def of(cls, game: CourseGame, offered: list[str] | None = None) -> GameFields:
        """Return the fields of `game`. Pass the course's `offered` layout names to save a query."""
        layouts = game.layouts or offered or game_layout_names(game)
        limits = TimeLimits.parse(game.limits).document()
        return cls(game.rules, game.length, limits, layouts)

    def replaced(self, fields: Mapping[str, Any]) -> GameFields:
        """Return a copy overridden by `fields`, the settings of a tournament or a series."""
        own = {name: fields[name] for name in LABELS if name in fields}
        own["limits"] = self.limits | (own.get("limits") or {})
        return replace(self, **own)

    def differences(self, other: GameFields) -> list[str]:
        """Return the labels of the fields that differ. The order of layouts does not count."""
        mine, theirs = (vars(one) | {"layouts": set(one.layouts)} for one in (self, other))
        return [label for name, label in LABELS.items() if mine[name] != theirs[name]]

    def following(self, old: GameFields, new: GameFields) -> GameFields:
        """Return a copy updated for a change of the course's game from `old` to `new`.

        Only the values that were equal to those of `old` are changed.
        """
        limits = {
            name: new.limits[name] if value == old.limits[name] else value
            for name, value in self.limits.items()
        }
        if limits["warning"] > limits["move"]:
            limits |= {name: self.limits[name] for name in ("warning", "move")}
        takes_layouts = set(self.layouts) == set(old.layouts) != set(new.layouts)
        return GameFields(
            new.rules if self.rules == old.rules else self.rules,
            new.length if self.length == old.length else self.length,
            limits,
            new.layouts if takes_layouts else self.layouts,
        )
