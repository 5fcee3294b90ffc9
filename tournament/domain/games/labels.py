"""Display text for a course's game."""

from __future__ import annotations

from collections.abc import Sequence

from pacman_engine.rules.options import PRESETS, Rules
from pacman_engine.rules.text import PRESET_SUMMARIES, changes_phrase, title
from pacman_engine.teams.limits import TimeLimits
from tournament.core.plurals import counted, listed
from tournament.domain.games.models import CourseGame
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.settings_table import LIMITS, SETTINGS


def rules_label(name: str) -> str:
    """Return the label for the named rules, such as "Classic: earlier Berkeley contests"."""
    summary = f": {PRESET_SUMMARIES[name]}" if name in PRESET_SUMMARIES else ""
    return title(Rules.named(name)) + summary


def rules_phrase(name: str) -> str:
    """Return a phrase such as "full-sight rules" or "modern rules with 3 points per kill"."""
    if name in PRESETS:
        return f"{name} rules"
    rules = Rules.named(name)
    return f"{rules.base} rules with {changes_phrase(rules)}"


def joined(names: Sequence[str], limit: int = 5) -> str:
    """Return "a, b and c". A list longer than `limit` ends with the number of further names."""
    if len(names) > limit or len(names) < 2:
        return listed(names, limit)
    return f"{', '.join(names[:-1])} and {names[-1]}"


def difference_note(labels: Sequence[str]) -> str:
    """Return a sentence about the settings in which a tournament differs from the game, or ""."""
    return f"This differs from the course's game in its {joined(labels)}." if labels else ""


def game_values(game: CourseGame | Tournament) -> dict[str, str]:
    """Map the labels of the rules, match length and time limits to their values as text."""
    limits = TimeLimits.parse(game.limits).document()
    values = {
        "rules": f"“{title(Rules.named(game.rules))}”",
        "length": str(game.length),
        **{name: f"{limits[name]:.15g}" for name in LIMITS},
    }
    return {SETTINGS[name].label: text for name, text in values.items()}


def game_changes(before: CourseGame | Tournament, after: CourseGame | Tournament) -> list[str]:
    old, new = game_values(before), game_values(after)
    sentences = [
        f"Changed the game's “{label}” from {old[label]} to {new[label]}."
        for label in old
        if old[label] != new[label]
    ]
    if set(before.layouts) != set(after.layouts):
        names = joined(after.layouts) or "all that the course offers"
        sentences.append(f"Changed the game's layouts to {names}.")
    return sentences


def game_summary(game: CourseGame) -> str:
    parts = (
        title(game.rule_set),
        f"{game.length:,} moves",
        counted(len(game.layouts), "layout") if game.layouts else "all layouts",
        "course library" if game.library else "no library",
    )
    return " · ".join(parts)
