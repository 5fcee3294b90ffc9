"""The options and presets of the rules, and the names that specs and replays store.

A name is a preset, optionally followed by changes: `full-sight` or `modern,kill_points=3`. The name
determines the rules completely, so a preset's options must never change.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, fields
from functools import lru_cache
from typing import Any, NamedTuple

SCARED_TIME = 40
MIN_FOOD = 2
SIGHT_RANGE = 5
FULL_SIGHT_RANGE = 999
MAX_POINTS = 1000
MAX_RULES_NAME_LENGTH = 120
"""Every canonical name is shorter than this."""

Value = str | int


class UnknownRules(ValueError):
    """Raised for an unknown preset, option or value. The message lists the valid ones."""


class Option(NamedTuple):
    """The default and the possible values of an option."""

    default: Value
    values: tuple[str, ...] | range


OPTIONS = {
    "sight": Option("5", ("5", "all")),
    "distances": Option("noisy", ("noisy", "exact", "none")),
    "food": Option("returned", ("returned", "eaten", "eaten-legacy")),
    "kill_points": Option(0, range(MAX_POINTS + 1)),
    "starter": Option("random", ("random", "red")),
    "forfeit_points": Option(1, range(1, MAX_POINTS + 1)),
}


class Preset(NamedTuple):
    """Named rules. `base` is `classic` or `modern`, and `length` is the usual number of moves."""

    base: str
    changes: Mapping[str, Value]
    length: int = 1200


PRESETS = {
    "modern": Preset("modern", {}),
    "classic": Preset("classic", {}),
    "full-sight": Preset("classic", {"sight": "all", "distances": "none"}),
    "mini-contest": Preset("classic", {"sight": "all", "distances": "none", "forfeit_points": 100}),
    "exact-distances": Preset("classic", {"sight": "all", "distances": "exact"}),
    "points-for-kills": Preset(
        "classic", {"food": "eaten", "kill_points": 3, "starter": "red"}, 3000
    ),
    "legacy": Preset("classic", {"food": "eaten-legacy"}),
}


@dataclass(frozen=True)
class Rules:
    """A rule set. Get one from `named` or `changed`, which keep its `name` canonical.

    These flags distinguish the two bases, `classic` and `modern`:

    - `credits_own_food` (classic): an agent that has just brought food home also eats any food on
      its current cell, but only if agent 3 is a Pacman. This is a quirk of the original engine.
    - `middle_capsule_is_red` (classic): a capsule in column `width / 2` belongs to red but lies in
      blue's half. Neither team can eat it: red owns it, and blue's agents are ghosts in that half.
    - `keeps_all_added` (modern): `State.food_added` lists the food dropped by every agent eaten in
      a move, not only by the last.
    - `registers_team` (modern): agents receive the indices of their team before the game.

    The last five fields hold the options of the same names (see `OPTIONS`). The option `sight` is
    stored as `sight_range`.
    """

    name: str
    credits_own_food: bool
    middle_capsule_is_red: bool
    keeps_all_added: bool
    registers_team: bool
    scared_time: int = SCARED_TIME
    min_food: int = MIN_FOOD
    sight_range: int = SIGHT_RANGE
    distances: str = "noisy"
    food: str = "returned"
    kill_points: int = 0
    starter: str = "random"
    forfeit_points: int = 1

    @staticmethod
    def named(name: str) -> Rules:
        """Return the rules for a stored or typed name. Raises `UnknownRules`."""
        return _parse(name)

    def changed(self, changes: Mapping[str, Any]) -> Rules:
        """Return these rules with other values for some options. Raises `UnknownRules`."""
        checked = {name: _value(name, str(value)) for name, value in changes.items()}
        return _build(self.base, self.options | checked)

    @property
    def base(self) -> str:
        return "modern" if self.registers_team else "classic"

    @property
    def sight(self) -> str:
        return "all" if self.sight_range == FULL_SIGHT_RANGE else str(self.sight_range)

    @property
    def options(self) -> dict[str, Value]:
        return {name: getattr(self, name) for name in OPTIONS}

    @property
    def changes(self) -> dict[str, Value]:
        """The options that differ from their defaults. Older releases support only the defaults."""
        return _changes(self.options)

    @property
    def carries_food(self) -> bool:
        """True if food scores only once it has been carried home."""
        return self.food == "returned"

    def first_agent(self, drawn: int) -> int:
        """Return the agent that moves first: `drawn` if the rules pick at random, otherwise 0."""
        return drawn if self.starter == "random" else 0

    def __setstate__(self, state: list[Any] | dict[str, Any]) -> None:
        # Pickles of release 0.11.0 and earlier have a list of the first eight fields.
        names = (field.name for field in fields(self))
        items = state.items() if isinstance(state, dict) else zip(names, state, strict=False)
        for name, value in items:
            object.__setattr__(self, name, value)


def _changes(options: Mapping[str, Value]) -> dict[str, Value]:
    return {name: options[name] for name, one in OPTIONS.items() if options[name] != one.default}


def _build(base: str, given: Mapping[str, Value]) -> Rules:
    options: dict[str, Any] = {name: given.get(name, one.default) for name, one in OPTIONS.items()}
    changes = _changes(options)
    presets = (name for name, one in PRESETS.items() if (one.base, one.changes) == (base, changes))
    name = next(presets, ",".join([base, *(f"{key}={value}" for key, value in changes.items())]))
    sight = FULL_SIGHT_RANGE if options.pop("sight") == "all" else SIGHT_RANGE
    is_modern = base == "modern"
    flags = not is_modern, not is_modern, is_modern, is_modern
    return Rules(name, *flags, sight_range=sight, **options)


@lru_cache(maxsize=64)
def _parse(text: str) -> Rules:
    first, *settings = text.lower().replace(",", " ").replace("=", " = ").split() or [""]
    preset = PRESETS.get(first.replace("_", "-"))
    if preset is None:
        if settings[:1] == ["="]:
            raise UnknownRules(
                f"Name a preset before the options, as in classic,{''.join(text.split())[:60]}."
            )
        raise UnknownRules(
            f"There is no rule set named {first[:40]!r}. Choose {_one_of(list(PRESETS))}."
        )
    changes: dict[str, Value] = {}
    for start in range(0, len(settings), 3):
        name, sign, value = [*settings[start : start + 3], "", ""][:3]
        name = name.replace("-", "_")
        if name in changes:
            raise UnknownRules(f"The rule option {name} is given twice.")
        changes[name] = _value(name, value if sign == "=" else "")
    return _build(preset.base, {**preset.changes, **changes})


def _value(name: str, text: str) -> Value:
    option = OPTIONS.get(name)
    if option is None:
        raise UnknownRules(
            f"There is no rule option named {name[:40]!r}. Choose {_one_of(list(OPTIONS))}."
        )
    values = option.values
    if isinstance(values, range):
        if text.isascii() and text.isdigit() and len(text) < 10 and int(text) in values:
            return int(text)
        raise UnknownRules(f"{name} must be a whole number from {values[0]} to {values[-1]}.")
    if (word := text.replace("_", "-")) in values:
        return word
    raise UnknownRules(f"{name} must be {_one_of(list(values))}.")


def _one_of(words: list[str]) -> str:
    return f"{', '.join(words[:-1])} or {words[-1]}"


CLASSIC = Rules.named("classic")
MODERN = Rules.named("modern")
