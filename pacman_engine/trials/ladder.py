"""The ladder of built-in opponents, which the *Play* page and the trial matches share."""

from __future__ import annotations

LADDER = {
    "wanderer": "Walks at random.",
    "baseline": "The Berkeley team: one attacker, one defender.",
    "greedy": "Two attackers that ignore ghosts.",
    "sentinels": "Two defenders. You have to get past them.",
    "pathfinder": "Two attackers that plan paths around ghosts.",
    "homebound": "Two cautious attackers that run home from ghosts.",
    "tactician": "Plans raids and escapes, and guards its food.",
    "capsule_hunter": "Eats a capsule and raids while you are scared.",
}
"""Descriptions of the built-in opponents, from the easiest to beat to the hardest.

The order follows the number of built-in layouts on which the starter wins, which "Run on all
layouts" shows. Their results against each other break ties.
"""


def label(name: str) -> str:
    """Return the display name of a built-in team."""
    return name.replace("_", " ").capitalize()
