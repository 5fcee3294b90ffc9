"""A search of its own next moves to a fixed depth with `generateSuccessor`, on every turn."""

import random

from captureAgents import CaptureAgent
from game import Directions

DEPTH, DISCOUNT, FULL_BAG = 4, 0.9, 4


def createTeam(firstIndex, secondIndex, isRed):
    return [LookaheadAgent(firstIndex), LookaheadAgent(secondIndex)]


class LookaheadAgent(CaptureAgent):
    def registerInitialState(self, gameState):
        CaptureAgent.registerInitialState(self, gameState)
        self.start = gameState.getAgentPosition(self.index)

    def chooseAction(self, gameState):
        here = gameState.getAgentPosition(self.index)
        food = self.getFood(gameState).asList()
        bag = gameState.getAgentState(self.index).numCarrying
        if bag >= FULL_BAG or len(food) <= 2:
            self.goal = self.start
        else:
            food.sort(key=lambda cell: self.getMazeDistance(here, cell))
            self.goal = food[0] if self.index < 2 else food[len(food) // 4]
        actions = self.moves(gameState)
        random.shuffle(actions)
        return max(actions, key=lambda action: self.value(gameState, action, DEPTH))

    def moves(self, state):
        actions = state.getLegalActions(self.index)
        actions.remove(Directions.STOP)
        return actions

    def value(self, state, action, depth):
        successor = state.generateSuccessor(self.index, action)
        value = self.evaluate(successor)
        if depth == 1 or successor.isOver():
            return value
        later = max(self.value(successor, one, depth - 1) for one in self.moves(successor))
        return value + DISCOUNT * later

    def evaluate(self, state):
        me = state.getAgentState(self.index)
        position = me.getPosition()
        value = 100 * self.getScore(state) - 20 * len(self.getFood(state).asList())
        value -= self.getMazeDistance(position, self.goal)
        for index in self.getOpponents(state):
            enemy = state.getAgentState(index)
            if enemy.getPosition() is not None and not enemy.isPacman and enemy.scaredTimer == 0:
                value -= 30 * max(0, 3 - self.getMazeDistance(position, enemy.getPosition()))
        return value
