"""A raider that keeps eating while it is safe, and a defender that holds the border.

The defender steps into the door that an attacker is heading for. If an invader gets through, the
defender follows the food that disappears.
"""

from roles import Defender, Raider


def createTeam(firstIndex, secondIndex, isRed):
    return [Raider(firstIndex), Gatekeeper(secondIndex)]


class Gatekeeper(Defender):
    def registerInitialState(self, gameState):
        Defender.registerInitialState(self, gameState)
        self.gate = min(self.doors, key=self.remoteness)
        self.food, self.clue = set(), None

    def remoteness(self, door):
        return sum(self.getMazeDistance(door, other) ** 2 for other in self.doors)

    def post(self, gameState, here):
        before, self.food = self.food, set(self.getFoodYouAreDefending(gameState).asList())
        isInvaded = any(one.isPacman for one in self.enemies)
        if stolen := sorted(before - self.food):
            self.clue = self.nearest(here, stolen)
        if self.clue == here or not isInvaded:
            self.clue = None
        if self.clue:
            return self.clue
        if self.visible:
            return self.nearest(self.nearest(here, [cell for _, cell in self.visible]), self.doors)
        return Defender.post(self, gameState, here) if isInvaded else self.gate
