"""The message that tells staff what a change of the game has affected."""

from __future__ import annotations

from collections.abc import Iterator

from pacman_engine.rules.options import PRESETS
from pacman_engine.rules.text import title
from tournament.core.plurals import counted
from tournament.domain.games.labels import joined
from tournament.pipeline.games import GameChange


def change_message(change: GameChange) -> str:
    if not change.is_changed:
        return "Nothing has changed."
    return " ".join(("Game saved.", *_about_game(change), *_about_others(change)))


def _about_game(change: GameChange) -> Iterator[str]:
    before, after = change.before, change.after
    if before.rules != after.rules:
        yield f"The rules are now “{title(after.rule_set)}”."
        preset = PRESETS.get(after.rules)
        if preset and preset.length != after.length == before.length:
            yield f"Matches still have {after.length:,} moves; {preset.length:,} is usual for them."
    if change.baselines:
        yield f"The built-in code of {joined(change.baselines)} was updated for these rules."
    if change.rechecks:
        yield f"Checking {counted(change.rechecks, 'submission')} again."


def _about_others(change: GameChange) -> Iterator[str]:
    if change.followed:
        yield f"Updated to match: {joined(change.followed)}."
    if change.differing:
        kept = [f"{name} ({', '.join(labels)})" for name, labels in change.differing.items()]
        yield f"Still different from the game: {joined(kept)}."
    if running := change.running:
        keep = "has started and keeps its" if len(running) == 1 else "have started and keep their"
        yield f"{joined(running)} {keep} game."
