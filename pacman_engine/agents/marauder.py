"""Two raiders that keep eating for as long as it is safe. Nobody defends."""

from roles import Raider


def createTeam(firstIndex, secondIndex, isRed):
    return [Raider(firstIndex), Raider(secondIndex)]
