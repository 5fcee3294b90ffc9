"""A raider that takes each piece of food straight home, and a defender that patrols.

The raider ignores capsules, and the defender notices invaders only when it sees them.
"""

from roles import Defender, Raider


def createTeam(firstIndex, secondIndex, isRed):
    return [Raider(firstIndex, bag=1, eatsCapsules=False), Defender(secondIndex)]
