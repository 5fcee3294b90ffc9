"""The baseline team's features and weights, extended, with the `print` calls left in."""

import random
import time

import util
from captureAgents import CaptureAgent
from game import Directions
from util import nearestPoint


def createTeam(firstIndex, secondIndex, isRed):
    return [Attacker(firstIndex), Defender(secondIndex)]


class ReflexAgent(CaptureAgent):
    def registerInitialState(self, gameState):
        self.start = gameState.getAgentPosition(self.index)
        CaptureAgent.registerInitialState(self, gameState)
        layout = gameState.data.layout
        x = layout.width // 2 - 1 if self.red else layout.width // 2
        self.border = [(x, y) for y in range(layout.height) if not gameState.hasWall(x, y)]

    def chooseAction(self, gameState):
        began = time.time()
        actions = gameState.getLegalActions(self.index)
        values = [self.evaluate(gameState, a) for a in actions]
        best = max(values)
        action = random.choice([a for a, v in zip(actions, values, strict=True) if v == best])
        print("agent", self.index, "at", gameState.getAgentPosition(self.index), "takes", action)
        print(f"eval time for agent {self.index}: {time.time() - began:.4f}")
        return action

    def getSuccessor(self, gameState, action):
        successor = gameState.generateSuccessor(self.index, action)
        position = successor.getAgentState(self.index).getPosition()
        if position != nearestPoint(position):
            return successor.generateSuccessor(self.index, action)
        return successor

    def evaluate(self, gameState, action):
        features = self.getFeatures(gameState, action)
        value = features * self.getWeights(gameState, action)
        print(action, features, value)
        return value


class Attacker(ReflexAgent):
    def getFeatures(self, gameState, action):
        features = util.Counter()
        successor = self.getSuccessor(gameState, action)
        myState = successor.getAgentState(self.index)
        myPos = myState.getPosition()
        foodList = self.getFood(successor).asList()
        features["successorScore"] = -len(foodList)
        if len(foodList) > 2:
            features["distanceToFood"] = min([self.getMazeDistance(myPos, f) for f in foodList])
        features["capsules"] = len(self.getCapsules(successor))
        enemies = [successor.getAgentState(i) for i in self.getOpponents(successor)]
        ghosts = [a for a in enemies if not a.isPacman and a.getPosition() is not None]
        dists = [self.getMazeDistance(myPos, a.getPosition()) for a in ghosts if a.scaredTimer < 3]
        if dists and min(dists) < 5:
            features["ghost"] = 5 - min(dists)
        home = min([self.getMazeDistance(myPos, door) for door in self.border])
        features["home"] = home * gameState.getAgentState(self.index).numCarrying
        features["eaten"] = int(myPos == self.start)
        features["stop"] = int(action == Directions.STOP)
        return features

    def getWeights(self, gameState, action):
        return {
            "successorScore": 100,
            "distanceToFood": -1,
            "capsules": -150,
            "ghost": -40,
            "home": -0.3,
            "eaten": -500,
            "stop": -20,
        }


class Defender(ReflexAgent):
    def getFeatures(self, gameState, action):
        features = util.Counter()
        successor = self.getSuccessor(gameState, action)
        myState = successor.getAgentState(self.index)
        myPos = myState.getPosition()
        features["onDefense"] = 0 if myState.isPacman else 1
        enemies = [successor.getAgentState(i) for i in self.getOpponents(successor)]
        invaders = [a for a in enemies if a.isPacman and a.getPosition() is not None]
        features["numInvaders"] = len(invaders)
        if len(invaders) > 0:
            dists = [self.getMazeDistance(myPos, a.getPosition()) for a in invaders]
            features["invaderDistance"] = min(dists)
        else:
            features["post"] = self.getMazeDistance(myPos, self.border[len(self.border) // 2])
        if action == Directions.STOP:
            features["stop"] = 1
        reverse = Directions.REVERSE[gameState.getAgentState(self.index).configuration.direction]
        if action == reverse:
            features["reverse"] = 1
        return features

    def getWeights(self, gameState, action):
        return {
            "numInvaders": -1000,
            "onDefense": 100,
            "invaderDistance": -10,
            "post": -1,
            "stop": -100,
            "reverse": -2,
        }
