"""A reflex agent that keeps dead ends in lists of positions and asks for many maze distances."""

import random

import util
from captureAgents import CaptureAgent
from game import Directions


def createTeam(firstIndex, secondIndex, isRed):
    return [TunnelAgent(firstIndex), TunnelAgent(secondIndex)]


def around(position):
    x, y = position
    return [(x + 1, y), (x - 1, y), (x, y + 1), (x, y - 1)]


class TunnelAgent(CaptureAgent):
    def registerInitialState(self, gameState):
        CaptureAgent.registerInitialState(self, gameState)
        self.legalPositions = gameState.getWalls().asList(False)
        column = gameState.data.layout.width // 2 - (1 if self.red else 0)
        self.border = [p for p in self.legalPositions if p[0] == column]
        self.tunnels = []
        while True:
            rest = [p for p in self.legalPositions if p not in self.tunnels]
            ends = [p for p in rest if len([n for n in around(p) if n in rest]) <= 1]
            if not ends:
                break
            self.tunnels += ends

    def tunnelEntry(self, position):
        queue, closed = util.Queue(), []
        queue.push(position)
        while not queue.isEmpty():
            current = queue.pop()
            if current not in self.tunnels:
                return current
            closed.append(current)
            for neighbor in around(current):
                if neighbor in self.legalPositions and neighbor not in closed:
                    queue.push(neighbor)
        return position

    def chooseAction(self, gameState):
        actions = gameState.getLegalActions(self.index)
        values = [self.evaluate(gameState, action) for action in actions]
        return random.choice([a for a, v in zip(actions, values, strict=True) if v == max(values)])

    def evaluate(self, gameState, action):
        successor = gameState.generateSuccessor(self.index, action)
        me = successor.getAgentState(self.index)
        position = me.getPosition()
        enemies = [successor.getAgentState(i) for i in self.getOpponents(successor)]
        ghosts = [e.getPosition() for e in enemies if not e.isPacman and e.getPosition()]
        food = self.getFood(successor).asList()
        trips = [
            self.getMazeDistance(position, dot)
            + min([self.getMazeDistance(dot, home) for home in self.border]) * 0.1
            + (3 if dot in self.tunnels else 0)
            for dot in food
        ]
        features = util.Counter()
        features["left"] = len(food)
        features["stop"] = 1 if action == Directions.STOP else 0
        if gameState.getAgentState(self.index).numCarrying > 3 or len(food) <= 2:
            features["home"] = min([self.getMazeDistance(position, p) for p in self.border])
        else:
            features["food"] = min(trips)
        entry = self.tunnelEntry(position)
        for ghost in ghosts:
            if self.getMazeDistance(ghost, entry) <= self.getMazeDistance(position, entry) + 1:
                features["trapped"] = 1
        return features * {"left": -50, "stop": -20, "home": -60, "food": -1, "trapped": -500}
