"""A deliberately broken team for tests and demos: it plays for a while, then raises an exception.

The first agent divides by zero on its 20th move. Use `createTeam(..., after="5")` to crash sooner.
The team forfeits the match, and the report points to the line that raised the exception.
"""

import random

from captureAgents import CaptureAgent


def createTeam(firstIndex, secondIndex, isRed, after="20"):
    return [Crasher(firstIndex, int(after)), Crasher(secondIndex, 10**6)]


class Crasher(CaptureAgent):
    def __init__(self, index, movesToGo):
        super().__init__(index)
        self.movesToGo = movesToGo

    def chooseAction(self, gameState):
        self.movesToGo -= 1
        hope = 1 / self.movesToGo
        return random.choice(gameState.getLegalActions(self.index)) if hope else "Stop"
