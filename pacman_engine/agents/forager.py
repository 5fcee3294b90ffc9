"""A raider that brings home loads of three and ignores capsules, and a defender that patrols."""

from roles import Defender, Raider


def createTeam(firstIndex, secondIndex, isRed):
    return [Raider(firstIndex, bag=3, eatsCapsules=False), Defender(secondIndex)]
