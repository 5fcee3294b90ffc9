"""A reflex attacker and a reflex defender that choose by a weighted sum of features."""

import random

from captureAgents import CaptureAgent
from game import Actions

ATTACK = {"food": 1.0, "home": 0.35, "capsule": 0.3, "ghost": -6.0, "stop": -0.1}
DEFEND = {"invader": 3.0, "stolen": 1.5, "post": 0.5, "away": -9.0}


def createTeam(firstIndex, secondIndex, isRed):
    return [Weighted(firstIndex, ATTACK), Weighted(secondIndex, DEFEND)]


class Weighted(CaptureAgent):
    def __init__(self, index, weights):
        super().__init__(index)
        self.weights, self.guarded, self.stolen = weights, set(), []

    def registerInitialState(self, gameState):
        CaptureAgent.registerInitialState(self, gameState)
        walls = gameState.getWalls()
        column = walls.width // 2 - (1 if self.red else 0)
        self.border = [(column, y) for y in range(walls.height) if not walls[column][y]]

    def chooseAction(self, gameState):
        before, self.guarded = self.guarded, set(self.getFoodYouAreDefending(gameState).asList())
        enemies = [gameState.getAgentState(i) for i in self.getOpponents(gameState)]
        isInvaded = any(one.isPacman for one in enemies)
        self.stolen = (sorted(before - self.guarded) or self.stolen) if isInvaded else []
        actions = gameState.getLegalActions(self.index)
        random.shuffle(actions)
        return max(actions, key=lambda action: self.value(gameState, enemies, action))

    def value(self, gameState, enemies, action):
        cell = Actions.getSuccessor(gameState.getAgentPosition(self.index), action)
        bag = gameState.getAgentState(self.index).numCarrying
        seen = [one for one in enemies if one.getPosition()]
        ghosts = [one.getPosition() for one in seen if not one.isPacman and one.scaredTimer < 2]

        def near(targets, decay=0.9):
            return decay ** min((self.getMazeDistance(cell, one) for one in targets), default=999)

        features = {
            "food": lambda: near(self.getFood(gameState).asList()),
            "home": lambda: bag * near(self.border),
            "capsule": lambda: near(self.getCapsules(gameState)),
            "ghost": lambda: near(ghosts, 0.2),
            "stop": lambda: action == "Stop",
            "invader": lambda: near(one.getPosition() for one in seen if one.isPacman),
            "stolen": lambda: near(self.stolen),
            "post": lambda: near([self.border[len(self.border) // 2]]),
            "away": lambda: gameState.isRed(cell) != self.red,
        }
        return sum(weight * features[name]() for name, weight in self.weights.items())
