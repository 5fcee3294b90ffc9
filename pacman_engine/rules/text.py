"""The words in which pages, forms and the terminal describe a rule set."""

from __future__ import annotations

from pacman_engine.rules.options import PRESETS, Rules, Value

PRESET_SUMMARIES = {
    "modern": "the current Berkeley contest",
    "classic": "earlier Berkeley contests",
    "full-sight": "agents see every opponent, and get no distance readings",
    "mini-contest": "like full sight, but a forfeit costs 100 points",
    "exact-distances": "agents see every opponent, and get distances without noise",
    "points-for-kills": "food scores when it is eaten, and a kill gives 3 points",
    "legacy": "Berkeley's first contests, in which food scores when it is eaten",
}
_PHRASES = {
    ("sight", "all"): "full sight",
    ("distances", "exact"): "exact distances",
    ("distances", "none"): "no distance readings",
    ("food", "eaten"): "food that scores when eaten",
    ("food", "eaten-legacy"): "food that scores when eaten (legacy)",
    ("starter", "red"): "red moving first",
}
_DISTANCES = {
    "noisy": "Agents get the Manhattan distance to every agent, with an error from -6 to 6.",
    "exact": "Agents get the exact Manhattan distance to every agent.",
    "none": "Agents get no distance readings.",
}
_EATEN = "Each dot scores one point as soon as it is eaten. Nothing has to be carried home."
_FOOD = {
    "returned": "Each dot scores one point when a Pacman carries it home. A Pacman that is eaten "
    "drops its food.",
    "eaten": _EATEN,
    "eaten-legacy": f"{_EATEN} An agent eats only if it was a Pacman before its move, so the step "
    "into the other half eats nothing.",
}


def title(rules: Rules) -> str:
    """Return a display name, such as "Full sight" or "Modern with 3 points per kill"."""
    if rules.name in PRESETS:
        name = rules.name if rules.name == "mini-contest" else rules.name.replace("-", " ")
        return name.capitalize()
    return f"{rules.base.capitalize()} with {changes_phrase(rules)}"


def full_title(rules: Rules) -> str:
    """Return the `title`, followed by a preset's summary in brackets."""
    is_explained = rules.name not in PRESETS or not rules.changes
    return title(rules) if is_explained else f"{title(rules)} ({PRESET_SUMMARIES[rules.name]})"


def changes_phrase(rules: Rules) -> str:
    """Return the options that differ from the defaults, such as "full sight", or ""."""
    *others, last = [_phrase(*change) for change in rules.changes.items()] or [""]
    return f"{', '.join(others)} and {last}" if others else last


def _phrase(option: str, value: Value) -> str:
    if isinstance(value, int):
        return f"{_points(value)} per {option.removesuffix('_points')}"
    return _PHRASES[option, value]


def sentences(rules: Rules) -> dict[str, str]:
    """Return what each option means for a player, by the option's name."""
    return {
        "sight": "Agents always see both opponents."
        if rules.sight == "all"
        else f"A team sees an opponent within {rules.sight} cells of one of its agents.",
        "distances": _DISTANCES[rules.distances],
        "food": _FOOD[rules.food],
        "kill_points": f"Eating an opponent scores {_points(rules.kill_points)}."
        if rules.kill_points
        else "Eating an opponent scores no points.",
        "starter": "Red moves first."
        if rules.starter == "red"
        else "The team that moves first is chosen at random.",
        "forfeit_points": "A team that crashes, runs out of time or makes an illegal move loses by "
        f"at least {_points(rules.forfeit_points)}.",
    }


def _points(count: int) -> str:
    return f"{count} point{'' if count == 1 else 's'}"
