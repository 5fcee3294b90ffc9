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
    "wanderer": "It walks at random, and neither chases invaders nor heads home with its food.",
    "baseline": "Its attacker ignores ghosts and rarely goes home. Its defender never attacks.",
    "courier": "It scores slowly, because its only raider carries one piece at a time.",
    "forager": "Its only raider goes home with three pieces, and ignores capsules.",
    "tactician": "Its raider goes home early, and its guard leaves its half for short raids.",
    "gatekeeper": "Its defender can hold only one door at a time.",
    "marauder": "It takes the nearest food without planning a route, and never defends.",
    "navigator": "It is hard to outrun, but it never defends, and its raiders carry large loads.",
}
"""The opponents of a level, weakest first, each with its weakness.

These tips are shown without a replay, so they state only facts about the opponent. Advice about a
team's own play needs a premise, and belongs in `match.analysis.tips`.

`benchmarks/ladder.py` measures the order. Teams that would tie with another one are left out.
"""
_TIPS_WITHOUT_CARRYING = {
    "wanderer": "It walks at random, and does not chase invaders.",
    "baseline": "Its attacker ignores ghosts. Its defender never attacks.",
    "courier": "Its only raider ignores capsules.",
    "forager": "Its only raider ignores capsules.",
    "tactician": "Its raider flees from ghosts, and its guard leaves its half for short raids.",
    "navigator": "It is hard to outrun, but it never defends.",
}
"""The tips that differ where food scores as soon as it is eaten."""


def label(name: str) -> str:
    return name.replace("_", " ").capitalize()


def descriptions(rules: Rules) -> dict[str, str]:
    return STRATEGIES if rules.carries_food else STRATEGIES | _STRATEGIES_WITHOUT_CARRYING


def tip(opponent: str, rules: Rules) -> str:
    """Return an opponent's weakness, or "" if it is not on the built-in ladder."""
    return (LADDER if rules.carries_food else LADDER | _TIPS_WITHOUT_CARRYING).get(opponent, "")
