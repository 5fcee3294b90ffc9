"""Two agents that walk at random.

They follow a corridor until it branches, pick a direction at random and turn back only at dead
ends. If your team loses to this one, your code probably has a bug.
"""

import random

from captureAgents import CaptureAgent
from game import Directions


def createTeam(firstIndex, secondIndex, isRed):
    return [Wanderer(firstIndex), Wanderer(secondIndex)]


class Wanderer(CaptureAgent):
    def chooseAction(self, gameState):
        actions = gameState.getLegalActions(self.index)
        actions.remove(Directions.STOP)
        back = Directions.REVERSE[gameState.getAgentState(self.index).getDirection()]
        if back in actions and len(actions) > 1:
            actions.remove(back)
        return random.choice(actions) if actions else Directions.STOP
