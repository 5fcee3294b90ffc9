"""The built-in opponents, and the ladder that the *Play* page and the trial matches share."""

from __future__ import annotations

from pacman_engine.rules import Rules

STRATEGIES = {
    "wanderer": "Walks at random.",
    "sentinels": "Two defenders. You have to get past them.",
    "baseline": "The Berkeley team: one attacker, one defender.",
    "greedy": "Two attackers that ignore ghosts.",
    "pathfinder": "Two attackers that plan paths around ghosts.",
    "courier": "Takes one piece of food at a time, and patrols its half.",
    "homebound": "Two cautious attackers that run home from ghosts.",
    "forager": "Brings home loads of three, and patrols its half.",
    "capsule_hunter": "Eats a capsule and raids while you are scared.",
    "tactician": "Plans raids and escapes, and guards its food.",
    "gatekeeper": "Holds the border while its raider takes large loads.",
    "marauder": "Two raiders that keep eating for as long as it is safe.",
    "navigator": "Two raiders that share out the food and plan short routes.",
}
"""Descriptions of the built-in teams that do not forfeit on purpose, weakest first."""
_STRATEGIES_WITHOUT_CARRYING = {
    "courier": "One raider that ignores capsules, and a defender that patrols.",
    "forager": "Plays like Courier under these rules.",
    "gatekeeper": "Holds the border while its raider eats.",
}
"""The descriptions that differ where food scores as soon as it is eaten."""

LADDER = {
    "wanderer": "Eat some food and carry it home.",
    "baseline": "Catch its attacker, which rarely goes home, and avoid its defender.",
    "courier": "It scores slowly. Plan paths around its defender, and keep moving.",
    "forager": "It carries three pieces and ignores capsules. Carry more, and leave stand-offs.",
    "tactician": "It goes home early. Attack with both agents, and eat until a ghost is near.",
    "gatekeeper": "Its defender holds one door. Try another one, or attack with both agents.",
    "marauder": "It takes the nearest food and never defends. Split the food, and plan routes.",
    "navigator": "It is hard to outrun. Block its way in, and catch a raider with a large load.",
}
"""The opponents of a level, weakest first, each with a way to beat it.

`benchmarks/ladder.py` measures the order. Teams that would tie with another one are left out.
"""
_TIPS_WITHOUT_CARRYING = {
    "wanderer": "Cross the border and eat some food.",
    "baseline": "Catch its attacker, which ignores ghosts, and avoid its defender.",
    "courier": "Plan paths around its defender, and keep moving.",
    "forager": "It ignores capsules. Use them, and leave stand-offs.",
    "tactician": "Attack with both agents, and eat until a ghost is near.",
    "navigator": "It is hard to outrun. Block its way in, or trap a raider in a dead end.",
}
"""The tips that differ where food scores as soon as it is eaten."""


def label(name: str) -> str:
    """Return the display name of a built-in team."""
    return name.replace("_", " ").capitalize()


def descriptions(rules: Rules) -> dict[str, str]:
    return STRATEGIES if rules.carries_food else STRATEGIES | _STRATEGIES_WITHOUT_CARRYING


def tip(opponent: str, rules: Rules) -> str:
    """Return a way to beat an opponent, or "" if it is not on the built-in ladder."""
    return (LADDER if rules.carries_food else LADDER | _TIPS_WITHOUT_CARRYING).get(opponent, "")
