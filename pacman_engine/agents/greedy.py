"""Two attackers that follow one rule: walk to the nearest food.

One prefers the upper half of the layout and the other the lower half, so they do not follow each
other. They ignore ghosts and go home only when they are carrying a lot or the food is nearly gone.
They eat plenty of food, but lose most of it when they are caught. If food scores as soon as it
is eaten, they keep eating.
"""

from capture import DUMP_FOOD_ON_DEATH as CARRIES_FOOD
from captureAgents import CaptureAgent
from game import Actions

FULL_BAG = 8


def createTeam(firstIndex, secondIndex, isRed):
    return [GreedyAgent(firstIndex, True), GreedyAgent(secondIndex, False)]


class GreedyAgent(CaptureAgent):
    def __init__(self, index, upper):
        super().__init__(index)
        self.upper = upper

    def registerInitialState(self, gameState):
        CaptureAgent.registerInitialState(self, gameState)
        self.start = gameState.getAgentPosition(self.index)
        self.middle = gameState.data.layout.height // 2

    def chooseAction(self, gameState):
        dots = self.getFood(gameState).asList()
        bag = gameState.getAgentState(self.index).numCarrying
        if (CARRIES_FOOD and bag >= FULL_BAG) or len(dots) <= 2:
            return self.stepTo(gameState, self.start)
        here = gameState.getAgentPosition(self.index)
        mine = [(x, y) for x, y in dots if (y >= self.middle) == self.upper] or dots
        nearest = min(mine, key=lambda dot: self.getMazeDistance(here, dot))
        return self.stepTo(gameState, nearest)

    def stepTo(self, gameState, target):
        here = gameState.getAgentPosition(self.index)
        return min(
            gameState.getLegalActions(self.index),
            key=lambda action: self.getMazeDistance(Actions.getSuccessor(here, action), target),
        )
