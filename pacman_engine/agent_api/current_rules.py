"""The rules of the running match, for the parts of the agent API that have no state to ask."""

from __future__ import annotations

from importlib import import_module

from pacman_engine.rules import MODERN, Rules

_rules = MODERN


def use(rules: Rules) -> None:
    """Apply `rules` to `capture`. Call this before a team is loaded, which may copy the values."""
    global _rules
    _rules = rules
    vars(import_module(f"{__package__}.modules.capture")).update(
        KILL_POINTS=rules.kill_points,
        SIGHT_RANGE=rules.sight_range,
        DUMP_FOOD_ON_DEATH=rules.carries_food,
        CRASH_PENALTY=rules.forfeit_points,
    )


def for_new_games() -> Rules:
    """Return the rules of a game that an agent sets up itself.

    Such games are `modern` in a `classic` match too, because agents' moves must not change.
    """
    return _rules if _rules.changes else MODERN
