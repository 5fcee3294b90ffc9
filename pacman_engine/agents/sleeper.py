"""A deliberately broken team for tests and demos: it takes too long to move.

From its 10th move, the first agent takes 1.3 s per move. Each slow move gets a warning, and the
third forfeits the match. Use `createTeam(..., after="1", seconds="4")` to time out on move one.
"""

import random
import time

from captureAgents import CaptureAgent


def createTeam(firstIndex, secondIndex, isRed, after="10", seconds="1.3"):
    sleepy = Sleeper(firstIndex, int(after), float(seconds))
    return [sleepy, Sleeper(secondIndex, 10**6, 0.0)]


class Sleeper(CaptureAgent):
    def __init__(self, index, movesToGo, seconds):
        super().__init__(index)
        self.movesToGo = movesToGo
        self.seconds = seconds

    def chooseAction(self, gameState):
        self.movesToGo -= 1
        if self.movesToGo <= 0:
            time.sleep(self.seconds)
        return random.choice(gameState.getLegalActions(self.index))
