"""Plans a team's trial matches, and maintains the document that stores them and the level.

Matches are planned in rounds. A round's matches can be played in any order or in parallel. The next
round is planned only after they have all finished. The final level therefore depends on the team's
moves, but neither on its speed nor on the computers that played. A match keeps its place in the
list, because its number is part of its URL.

Documents of releases before 0.5.0 have no `ladder`. They list all their matches and have no level.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass
from enum import StrEnum
from typing import Any

from pacman_engine.layout import Layout, LayoutError, layout_names, load_layout
from pacman_engine.layouts.maze_names import BUILT_IN, Maze, is_maze
from pacman_engine.match.game import DEFAULT_GAME
from pacman_engine.rules import Rules
from pacman_engine.trials.ladder import LADDER, label, tip
from pacman_engine.trials.records import Record, Verdict, records_of
from pacman_engine.trials.schedule import planned_match
from pacman_engine.trials.strength import beaten_opponents, expected_values

FORMAT = "pacman-trial/1"
FIRST_LAYOUTS = ("citadel", "glowworm")
"""The largest and the smallest built-in layout come early, because they reveal the most errors."""
MAX_LAYOUTS = 12
MIN_MATCHES, MAX_MATCHES = 16, 28
"""A trial ends between these once every opponent is clear. A longer ladder gets one match each."""
ROUND_MATCHES = 4
_CLEAR_VALUE = 0.5
_COST_OF_REPEATING = 0.08
"""How much closer than another an opponent must be, to deserve one more match than that one."""
CONDITIONS = ("ladder", "layouts", "game")
"""The keys of a trial's document that say what its level measures."""
Document = dict[str, Any]


class Change(StrEnum):
    LADDER = "ladder"
    GAME = "game"


@dataclass(frozen=True)
class Level:
    """The number of opponents that a team beats. The field names are stored keys.

    `next_opponent` is the weakest opponent that the team does not beat, or None until the level is
    final. `is_minimum` is true if the trial ended before the level was clear.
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
    """Return a trial's document, with its first round planned.

    Each item of `ladder` has a unique `opponent` and a `label`, and is copied into that opponent's
    matches. The default is the built-in ladder. `game` is a `Game.document()` for all matches, and
    `seed` is a prefix for their seeds.

    `expected_level` changes only the order: the first matches are against the strongest opponents
    that a team of that level beats.
    """
    fields = [_layout_fields(layout) for layout in layouts[:MAX_LAYOUTS]]
    builtin = dict.fromkeys((*FIRST_LAYOUTS, *layout_names()))
    trial: Document = {
        "format": FORMAT,
        "ladder": list(ladder) or builtin_ladder(),
        "layouts": fields or [{"board": name} for name in builtin],
        "start": max(0, expected_level - 1),
        "seed": seed,
        "level": None,
        "beaten": [],
        "matches": [],
        **({"game": game} if game and game != DEFAULT_GAME.document() else {}),
    }
    return {**trial, "matches": _next_round(trial)}


def builtin_ladder() -> list[Document]:
    return [{"opponent": name, "label": label(name)} for name in LADDER]


def game_document(trial: Mapping[str, Any]) -> Document:
    """Return the document of the trial's `Game`. Trials of the default game do not store it."""
    return trial.get("game") or DEFAULT_GAME.document()


def waiting_matches(trial: Mapping[str, Any]) -> list[Document]:
    return [match for match in trial.get("matches", []) if match["state"] == "waiting"]


def next_match(trial: Mapping[str, Any]) -> Document | None:
    return next(iter(waiting_matches(trial)), None)


def most_matches_left(trial: Mapping[str, Any]) -> int:
    waiting = len(waiting_matches(trial))
    return waiting + (max(0, MAX_MATCHES - len(trial["matches"])) if "ladder" in trial else 0)


def with_result(trial: Mapping[str, Any], played: Document) -> Document:
    """Return the trial with `played` in place of the waiting match that has the same seed.

    The level is recomputed. If `played` completes a round, the next round is added.
    """
    matches = [played if one["seed"] == played["seed"] else one for one in trial["matches"]]
    updated = {**trial, "matches": matches}
    if "ladder" not in trial:
        return updated
    updated["beaten"] = beaten_opponents(records_of(updated))
    if not waiting_matches(updated):
        updated["matches"] = matches + _next_round(updated)
    level = _level(records_of(updated), is_final=not waiting_matches(updated))
    return {**updated, "level": asdict(level)}


def most_warned_match(trial: Mapping[str, Any]) -> Document | None:
    """Return the fault-free match with the most warnings, or None if there is none.

    One match represents the whole trial, because most matches repeat the same warnings.
    """
    warned = [one for one in trial.get("matches", []) if one["warnings"] and not one["fault"]]
    return max(warned, key=lambda one: (len(one["warnings"]), one["seconds"]), default=None)


def next_tip(trial: Mapping[str, Any], record: Record) -> str:
    """Return a tip for beating an opponent, or "" if the team forfeited at least half the time."""
    forfeits = sum(bool(match["fault"]) for match in record.matches)
    if forfeits and 2 * forfeits >= len(record.matches):
        return ""
    return tip(record.opponent, Rules.named(game_document(trial)["rules"]))


def changes(before: Mapping[str, Any], after: Mapping[str, Any]) -> list[Change]:
    """Return the reasons why the levels of two trials cannot be compared.

    Each trial needs only the keys in `CONDITIONS`. The order of a ladder does not affect a level.
    """

    def conditions(trial: Mapping[str, Any]) -> dict[Change, object]:
        return {
            Change.LADDER: {one["opponent"] for one in trial.get("ladder") or []},
            Change.GAME: (game_document(trial), trial.get("layouts")),
        }

    old, new = conditions(before), conditions(after)
    return [change for change in Change if old[change] != new[change]]


def _level(records: Sequence[Record], is_final: bool) -> Level:
    unbeaten = [record for record in records if not record.is_beaten]
    is_minimum = is_final and any(record.was_cut_short for record in unbeaten)
    # An opponent against which the team holds its own is next only if no other one is left.
    nearest = min(unbeaten, key=lambda record: record.verdict == Verdict.EVEN, default=None)
    next_opponent = nearest.label if nearest and is_final else None
    return Level(len(records) - len(unbeaten), len(records), next_opponent, is_final, is_minimum)


def _next_round(trial: Mapping[str, Any]) -> list[Document]:
    """Return the matches of the next round, or [] if the trial is over."""
    records = records_of(trial)
    counts = [len(record.matches) for record in records]
    # A match that was given up would take as long again.
    steps = [step for step, one in enumerate(records) if len(one.finished) == len(one.matches)]
    chosen = _first_round(counts, steps, trial.get("start", 0)) or _later_round(records, steps)
    matches = []
    for step in chosen:
        matches.append(planned_match(trial, step, counts[step]))
        counts[step] += 1
    return matches


def _first_round(counts: Sequence[int], steps: Sequence[int], start: int) -> list[int]:
    """Return the first round's opponents as ladder indices, once for each colour to be played.

    The opponent at `start` comes first, then the weaker ones, then the stronger ones.
    """
    order = sorted(steps, key=lambda step: start - step if step <= start else step)
    passes = 2 if 2 * len(counts) <= MAX_MATCHES else 1
    return [step for index in range(passes) for step in order if counts[step] <= index]


def _later_round(records: Sequence[Record], steps: Sequence[int]) -> list[int]:
    """Pick a round's opponents by ladder index: those with surprising results, then close ones."""
    values, counts = expected_values(records), [len(record.matches) for record in records]
    surprising = {
        step
        for step in steps
        if (not records[step].may_be_beaten if values[step] > 0 else records[step].must_be_beaten)
    }
    is_clear = not surprising and all(abs(values[step]) >= _CLEAR_VALUE for step in steps)
    left = (MIN_MATCHES if is_clear else MAX_MATCHES) - sum(counts) if steps else 0
    chosen: list[int] = []
    for _ in range(min(ROUND_MATCHES, left)):
        step = min(
            steps,
            key=lambda step: (
                step not in surprising or step in chosen,
                abs(values[step]) + _COST_OF_REPEATING * (counts[step] + chosen.count(step)),
            ),
        )
        chosen.append(step)
    return chosen


def _layout_fields(layout: Layout) -> Document:
    with suppress(LayoutError):
        # Older releases lack the dialects, and their mazes depend on a system's `cos` and `log`.
        is_portable = not is_maze(layout.name) or Maze.named(layout.name).dialect == BUILT_IN
        if is_portable and load_layout(layout.name) == layout:
            return {"board": layout.name}
    return {"board": layout.name, "layout": layout.text}
