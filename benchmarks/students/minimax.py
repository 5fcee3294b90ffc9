"""Alpha-beta search with `generateSuccessor` against the nearest visible enemy."""

import random

from captureAgents import CaptureAgent

DEPTH, NEAR, FULL_BAG = 4, 5, 6


def createTeam(firstIndex, secondIndex, isRed):
    return [MinimaxAgent(firstIndex, True), MinimaxAgent(secondIndex, False)]


class MinimaxAgent(CaptureAgent):
    def __init__(self, index, upper):
        super().__init__(index)
        self.upper = upper

    def registerInitialState(self, gameState):
        CaptureAgent.registerInitialState(self, gameState)
        walls = gameState.getWalls()
        column = walls.width // 2 - (1 if self.red else 0)
        self.border = [(column, y) for y in range(walls.height) if not walls[column][y]]
        self.middle, self.visits = walls.height // 2, {}

    def chooseAction(self, gameState):
        here = gameState.getAgentPosition(self.index)
        self.visits[here] = self.visits.get(here, 0) + 1
        if self.visits[here] > 6:
            self.upper, self.visits = not self.upper, {}
        self.enemy = self.nearestEnemy(gameState, here)
        self.goal = self.chooseGoal(gameState, here)
        depth = 1 if self.enemy is None else DEPTH
        actions = [one for one in gameState.getLegalActions(self.index) if one != "Stop"]
        random.shuffle(actions)
        after = {one: gameState.generateSuccessor(self.index, one) for one in actions}
        return max(actions, key=lambda one: self.value(after[one], depth - 1, False, -1e9, 1e9))

    def nearestEnemy(self, gameState, here):
        seen = {i: gameState.getAgentPosition(i) for i in self.getOpponents(gameState)}
        steps = {i: self.getMazeDistance(here, cell) for i, cell in seen.items() if cell}
        return min((i for i in steps if steps[i] <= NEAR), key=steps.get, default=None)

    def chooseGoal(self, gameState, here):
        food = self.getFood(gameState).asList()
        bag = gameState.getAgentState(self.index).numCarrying
        isLate = gameState.data.timeleft < 120
        goals = [cell for cell in food if (cell[1] >= self.middle) == self.upper] or food
        if len(food) <= 2 or bag >= FULL_BAG or (bag and (isLate or self.enemy is not None)):
            goals = self.border
        return min(goals, key=lambda cell: self.getMazeDistance(here, cell))

    def value(self, state, depth, isOwnTurn, alpha, beta):
        if depth == 0 or state.isOver():
            return self.evaluate(state)
        mover = self.index if isOwnTurn else self.enemy
        for action in state.getLegalActions(mover):
            after = state.generateSuccessor(mover, action)
            value = self.value(after, depth - 1, not isOwnTurn, alpha, beta)
            alpha, beta = (max(alpha, value), beta) if isOwnTurn else (alpha, min(beta, value))
            if alpha >= beta:
                break
        return alpha if isOwnTurn else beta

    def evaluate(self, state):
        me = state.getAgentState(self.index)
        invaders = sum(state.getAgentState(i).isPacman for i in self.getOpponents(state))
        steps = self.getMazeDistance(me.getPosition(), self.goal)
        capsules = len(self.getCapsules(state))
        return 10 * self.getScore(state) + 5 * (me.numCarrying - invaders - capsules) - steps
