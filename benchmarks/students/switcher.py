"""Both agents attack along breadth-first paths until the team leads, and then both defend."""

import random

from captureAgents import CaptureAgent
from game import Actions

SAFE_LEAD, FULL_BAG = 6, 7


def createTeam(firstIndex, secondIndex, isRed):
    return [Switcher(firstIndex), Switcher(secondIndex)]


class Switcher(CaptureAgent):
    def registerInitialState(self, gameState):
        CaptureAgent.registerInitialState(self, gameState)
        walls = gameState.getWalls()
        self.steps = {cell: Actions.getLegalNeighbors(cell, walls) for cell in walls.asList(False)}
        self.home = {cell for cell in self.steps if gameState.isRed(cell) == self.red}
        self.doors = sorted(cell for cell in self.home if set(self.steps[cell]) - self.home)

    def chooseAction(self, gameState):
        here = gameState.getAgentPosition(self.index)
        enemies = [gameState.getAgentState(i) for i in self.getOpponents(gameState)]
        seen = [one for one in enemies if one.getPosition()]
        if self.getScore(gameState) >= SAFE_LEAD and here in self.home:
            step = self.firstStep(here, self.posts(seen), set(self.steps) - self.home)
        else:
            ghosts = [one.getPosition() for one in seen if not one.isPacman and one.scaredTimer < 3]
            closed = {cell for ghost in ghosts for cell in self.steps[ghost]} - self.home
            step = self.firstStep(here, self.targets(gameState, here, ghosts), closed)
        return Actions.vectorToDirection((step[0] - here[0], step[1] - here[1]))

    def posts(self, seen):
        invaders = {one.getPosition() for one in seen if one.isPacman}
        return invaders or {self.doors[(1 + self.index // 2) * len(self.doors) // 3]}

    def targets(self, gameState, here, ghosts):
        food = sorted(self.getFood(gameState).asList(), key=lambda cell: cell[1])
        bag = gameState.getAgentState(self.index).numCarrying
        isChased = any(self.getMazeDistance(here, ghost) <= 3 for ghost in ghosts)
        if bag and isChased:
            return {*self.home, *self.getCapsules(gameState)}
        if len(food) <= 2 or bag >= FULL_BAG or (bag and gameState.data.timeleft < 100):
            return self.home
        return set(food[: len(food) // 2] if self.index < 2 else food[len(food) // 2 :])

    def firstStep(self, here, goals, closed):
        first, queue = {here: here}, [here]
        for cell in queue:
            if cell in goals:
                return first[cell]
            for one in self.steps[cell]:
                if one not in first and one not in closed:
                    first[one] = one if cell == here else first[cell]
                    queue.append(one)
        return random.choice([one for one in self.steps[here] if one not in closed] or [here])
