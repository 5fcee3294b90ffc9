"""The order of a team's trial matches, and the level that follows from their results.

Each result decides which match is next, so a trial's JSON document has at most one waiting match.
A match's layout, side and seed depend only on the opponent and on how many matches the team has
played against it, and each opponent's record alone decides when it is complete. The final level
therefore depends on the team's moves, but neither on its speed nor on where the trial started.

Documents of releases before 0.5.0 have no `ladder`. They list all their matches and have no level.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass
from enum import StrEnum
from typing import Any

from pacman_engine.layout import Layout, LayoutError, layout_names, load_layout
from pacman_engine.match.game import DEFAULT_GAME
from pacman_engine.teams.faults import Side
from pacman_engine.trials.ladder import LADDER, label
from pacman_engine.trials.records import Record, Verdict, records_of

FORMAT = "pacman-trial/1"
FIRST_LAYOUTS = ("citadel", "glowworm")
"""The largest and the smallest built-in layout come first, because they reveal the most errors."""
MAX_LAYOUTS = 12
CONDITIONS = ("ladder", "layouts", "game")
"""The keys of a trial's document that say what its level measures."""
Document = dict[str, Any]


class Change(StrEnum):
    LADDER = "ladder"
    GAME = "game"


@dataclass(frozen=True)
class Level:
    """The number of opponents that a team beats. The field names are stored keys.

    Two even records count as one. `next_opponent` is the weakest one that it has not beaten.
    `is_minimum` is true if the trial ended before the answer was clear.
    """

    beats: int
    opponents: int
    next_opponent: str | None
    is_final: bool
    is_minimum: bool

    def __str__(self) -> str:
        """Return a phrase that can follow a submission's name."""
        count = f"{self.beats} of {self.opponents}"
        if self.is_minimum:
            return f"beats at least {count}" if self.beats else "could not be measured"
        return f"beats {count}" if self.is_final else f"beats {count} so far"


def new_trial(
    layouts: Sequence[Layout] = (),
    ladder: Sequence[Document] = (),
    game: Document | None = None,
    *,
    expected_level: int = 0,
    seed: str = "",
) -> Document:
    """Return a trial's document, with its first match planned.

    Each item of `ladder` has a unique `opponent` and a `label`, and is copied into its matches.
    The default is the built-in ladder. `game` is a `Game`'s document, kept for all matches.
    `seed` precedes the seeds of all matches.

    The trial starts two opponents below the next one to beat at `expected_level`, because its
    first level needs a win.
    """
    fields = [_layout_fields(layout) for layout in layouts[:MAX_LAYOUTS]]
    builtin = dict.fromkeys((*FIRST_LAYOUTS, *layout_names()))
    trial: Document = {
        "format": FORMAT,
        "ladder": list(ladder) or builtin_ladder(),
        "layouts": fields or [{"board": name} for name in builtin],
        "start": max(0, expected_level - 2),
        "seed": seed,
        "level": None,
        "matches": [],
        **({"game": game} if game and game != DEFAULT_GAME.document() else {}),
    }
    return {**trial, "matches": _upcoming(trial, records_of(trial))}


def builtin_ladder() -> list[Document]:
    return [{"opponent": name, "label": label(name)} for name in LADDER]


def game_document(trial: Mapping[str, Any]) -> Document:
    """Return the document of the trial's `Game`. Trials of the default game do not store it."""
    return trial.get("game") or DEFAULT_GAME.document()


def next_match(trial: Mapping[str, Any]) -> Document | None:
    return next((match for match in trial["matches"] if match["state"] == "waiting"), None)


def with_result(trial: Mapping[str, Any], played: Document) -> Document:
    """Return the trial with `played` in place of its `next_match`, and any further match."""
    waiting = next_match(trial)
    matches = [played if match is waiting else match for match in trial["matches"]]
    updated = {**trial, "matches": matches}
    if "ladder" not in trial:
        return updated
    records = records_of(updated)
    upcoming = _upcoming(updated, records)
    level = _level(records, is_final=not upcoming)
    return {**updated, "matches": matches + upcoming, "level": asdict(level)}


def most_warned_match(trial: Mapping[str, Any]) -> Document | None:
    """Return the match whose warnings represent the trial, because most matches repeat them."""
    warned = [one for one in trial.get("matches", []) if one["warnings"] and not one["fault"]]
    return max(warned, key=lambda one: (len(one["warnings"]), one["seconds"]), default=None)


def changes(before: Mapping[str, Any], after: Mapping[str, Any]) -> list[Change]:
    """Return the reasons why the levels of two trials cannot be compared.

    Only the `CONDITIONS` of each are needed. The order of a ladder does not affect a level.
    """

    def conditions(trial: Mapping[str, Any]) -> dict[Change, object]:
        return {
            Change.LADDER: {one["opponent"] for one in trial.get("ladder") or []},
            Change.GAME: (game_document(trial), trial.get("layouts")),
        }

    old, new = conditions(before), conditions(after)
    return [change for change in Change if old[change] != new[change]]


def _level(records: Sequence[Record], is_final: bool) -> Level:
    """Count the beaten opponents. Until its turn, an opponent is beaten if a stronger one is."""
    unbeaten: list[Record] = []
    beats_stronger = False
    for record in reversed(records):
        if record.is_beaten if record.matches else beats_stronger:
            beats_stronger = True
        else:
            unbeaten.insert(0, record)
    even = sum(record.verdict == Verdict.EVEN for record in unbeaten)
    beats = len(records) - len(unbeaten) + even // 2
    is_minimum = is_final and any(record.was_cut_short for record in unbeaten)
    next_opponent = unbeaten[0].label if unbeaten else None
    return Level(beats, len(records), next_opponent, is_final, is_minimum)


def _upcoming(trial: Mapping[str, Any], records: Sequence[Record]) -> list[Document]:
    """Return a list with the next match, or [] if all records are complete.

    Every opponent first gets one match, so that the level is roughly right early. That pass goes
    down from the `start` until an opponent is beaten, and then up. After it, the closest record is
    always next.
    """
    start = trial.get("start", 0)
    down, up = range(start, -1, -1), range(start + 1, len(records))
    has_win = any(record.is_beaten for record in records)
    order = (*up, *down) if has_win else (*down, *up)
    step = min(
        (step for step in order if not records[step].is_complete),
        key=lambda step: abs(records[step].lead) if records[step].matches else -1,
        default=None,
    )
    return [] if step is None else [_planned(trial, step, len(records[step].matches))]


def _layout_fields(layout: Layout) -> Document:
    """Return a dict with the layout's name and, unless it is a built-in layout, its text."""
    with suppress(LayoutError):
        if load_layout(layout.name) == layout:
            return {"board": layout.name}
    return {"board": layout.name, "layout": layout.text}


def _planned(trial: Mapping[str, Any], step: int, index: int) -> Document:
    """Plan a match. Each opponent starts on another layout, so that none decides the level.

    The sides alternate, and swap after each pass through the layouts.
    """
    layouts = trial["layouts"]
    swaps = 0 if len(layouts) % 2 else index // len(layouts)
    return {
        **layouts[(step + index) % len(layouts)],
        **trial["ladder"][step],
        "side": str(Side.BLUE if (index + swaps) % 2 else Side.RED),
        "seed": f"{trial.get('seed', '')}{100 * step + index + 1}",
        "state": "waiting",
        "end": "",
        "moves": 0,
        "score": None,
        "seconds": 0.0,
        "fault": None,
        "warnings": [],
    }
