"""The order of a team's trial matches, and the level that follows from their results.

The team meets the opponents of a ladder, weakest first. Each result decides which match is next,
so a trial's JSON document has at most one waiting match. A match's layout, side and seed depend
only on its position on the ladder, which makes the levels of two submissions comparable.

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
from pacman_engine.trials.text import GIVEN_UP, STOPPED

FORMAT = "pacman-trial/1"
FIRST_LAYOUTS = ("citadel", "glowworm")
"""The largest and the smallest built-in layout come first, because they reveal the most errors."""
MAX_LAYOUTS = 12
MATCHES_PER_OPPONENT = 5
CLEAR_LEAD = 2
"""The difference between wins and losses that ends the matches against an opponent early."""
MAX_MISSES = 3
"""The number of consecutive opponents that a team must fail to beat before its trial ends.

Fewer would understate many levels, because teams often lose to one style and beat a stronger team.
"""
MAX_TRIAL_SECONDS = 600.0
"""The team's total time after which it meets no further opponent."""
Document = dict[str, Any]


class Verdict(StrEnum):
    """The outcome against one opponent. `UNCLEAR` means that a time limit stopped a match."""

    OPEN = "open"
    BEATEN = "beaten"
    NOT_BEATEN = "not-beaten"
    UNCLEAR = "unclear"


@dataclass(frozen=True)
class Level:
    """The number of opponents that a team beats. The field names are stored keys.

    `next_opponent` is the weakest one that it has not beaten. `is_minimum` is true if the trial
    ended before the answer was clear.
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
    layouts: Sequence[Layout] = (), ladder: Sequence[Document] = (), game: Document | None = None
) -> Document:
    """Return a trial's document, with its first match planned.

    Each item of `ladder` has a unique `opponent` and a `label`, and is copied into its matches.
    The default is the built-in ladder. `game` is a `Game`'s document, kept for all matches.
    """
    fields = [_layout_fields(layout) for layout in layouts[:MAX_LAYOUTS]]
    builtin = dict.fromkeys((*FIRST_LAYOUTS, *layout_names()))
    trial = {
        "format": FORMAT,
        "ladder": list(ladder) or [{"opponent": name, "label": label(name)} for name in LADDER],
        "layouts": fields or [{"board": name} for name in builtin],
        "level": None,
        **({"game": game} if game and game != DEFAULT_GAME.document() else {}),
    }
    return {**trial, "matches": [_planned(trial, 0, 0)]}


def game_document(trial: Mapping[str, Any]) -> Document:
    """Return the document of the trial's `Game`. Trials of the default game do not store it."""
    return trial.get("game") or DEFAULT_GAME.document()


def time_factor(length: int) -> float:
    """Return the factor for a trial's time budgets, which keeps the time per move in long games."""
    return max(1.0, length / DEFAULT_GAME.length)


def next_match(trial: Mapping[str, Any]) -> Document | None:
    return next((match for match in trial["matches"] if match["state"] == "waiting"), None)


def with_result(trial: Mapping[str, Any], played: Document) -> Document:
    """Return the trial with `played` in place of its `next_match`, and any further match."""
    waiting = next_match(trial)
    matches = [played if match is waiting else match for match in trial["matches"]]
    updated = {**trial, "matches": matches}
    if "ladder" not in trial:
        return updated
    groups = [
        [match for match in matches if match["opponent"] == one["opponent"]]
        for one in trial["ladder"]
    ]
    verdicts = [verdict for verdict in map(verdict_of, groups) if verdict != Verdict.OPEN]
    step, is_unclear = len(verdicts), Verdict.UNCLEAR in verdicts
    is_complete = step == len(groups) or verdicts[-MAX_MISSES:] == [Verdict.NOT_BEATEN] * MAX_MISSES
    budget = MAX_TRIAL_SECONDS * time_factor(game_document(trial)["length"])
    is_out_of_time = sum(match["seconds"] for match in matches) > budget
    is_minimum = is_unclear or (is_out_of_time and not is_complete and not groups[step])
    is_final = is_complete or is_minimum
    if not is_final:
        matches.append(_planned(trial, step, len(groups[step])))
    unbeaten = [
        one["label"]
        for one, group in zip(trial["ladder"], groups, strict=True)
        if verdict_of(group) != Verdict.BEATEN
    ]
    beats = verdicts.count(Verdict.BEATEN)
    level = Level(beats, len(groups), next(iter(unbeaten), None), is_final, is_minimum)
    return {**updated, "level": asdict(level) if verdicts else None}


def most_warned_match(trial: Mapping[str, Any]) -> Document | None:
    """Return the match whose warnings represent the trial, because most matches repeat them."""
    warned = [one for one in trial.get("matches", []) if one["warnings"] and not one["fault"]]
    return max(warned, key=lambda one: (len(one["warnings"]), one["seconds"]), default=None)


def result_of(match: Mapping[str, Any]) -> int:
    """Return 1 for a win, 0 for a draw, and -1 for a loss or a forfeit."""
    score = -1 if match["fault"] else match["score"] or 0
    return (score > 0) - (score < 0)


def verdict_of(matches: Sequence[Mapping[str, Any]]) -> Verdict:
    """Decide whether the team wins more matches against an opponent than it loses."""
    lead, left = sum(map(result_of, matches)), MATCHES_PER_OPPONENT - len(matches)
    if lead >= CLEAR_LEAD or lead > left:
        return Verdict.BEATEN
    ends = [match["end"] for match in matches if result_of(match) < 1]
    if GIVEN_UP in ends or ends.count(STOPPED) > 1:
        return Verdict.UNCLEAR
    if lead > -CLEAR_LEAD and lead + left > 0:
        return Verdict.OPEN
    return Verdict.UNCLEAR if STOPPED in ends else Verdict.NOT_BEATEN


def _layout_fields(layout: Layout) -> Document:
    """Return a dict with the layout's name and, unless it is a built-in layout, its text."""
    with suppress(LayoutError):
        if load_layout(layout.name) == layout:
            return {"board": layout.name}
    return {"board": layout.name, "layout": layout.text}


def _planned(trial: Mapping[str, Any], step: int, index: int) -> Document:
    """Plan a match. Each opponent starts on another layout, so that none decides the level."""
    layouts = trial["layouts"]
    return {
        **layouts[(step + index) % len(layouts)],
        **trial["ladder"][step],
        "side": str(Side.BLUE if index % 2 else Side.RED),
        "seed": str(step * MATCHES_PER_OPPONENT + index + 1),
        "state": "waiting",
        "end": "",
        "moves": 0,
        "score": None,
        "seconds": 0.0,
        "fault": None,
        "warnings": [],
    }
