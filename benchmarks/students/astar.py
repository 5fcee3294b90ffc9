"""A* with `util.PriorityQueue`, a set of closed cells and the maze distance as its heuristic."""

import random

import util
from captureAgents import CaptureAgent
from game import Actions


def createTeam(firstIndex, secondIndex, isRed):
    return [AStarAgent(firstIndex), AStarAgent(secondIndex)]


class AStarAgent(CaptureAgent):
    def registerInitialState(self, gameState):
        CaptureAgent.registerInitialState(self, gameState)
        self.walls = gameState.getWalls()
        column = self.walls.width // 2 - (1 if self.red else 0)
        self.border = [(column, y) for y in range(self.walls.height) if not self.walls[column][y]]

    def stepCost(self, position, ghosts):
        cost = 1
        for ghost in ghosts:
            distance = self.getMazeDistance(position, ghost)
            if distance < 4:
                cost += (4 - distance) * 10
        return cost

    def aStar(self, start, goal, ghosts):
        frontier = util.PriorityQueue()
        frontier.push((start, [], 0), 0)
        closed = set()
        while not frontier.isEmpty():
            position, path, cost = frontier.pop()
            if position == goal:
                return cost, path
            if position in closed:
                continue
            closed.add(position)
            for neighbor in Actions.getLegalNeighbors(position, self.walls):
                if neighbor not in closed:
                    vector = (neighbor[0] - position[0], neighbor[1] - position[1])
                    action = Actions.vectorToDirection(vector)
                    total = cost + self.stepCost(neighbor, ghosts)
                    estimate = total + self.getMazeDistance(neighbor, goal)
                    frontier.push((neighbor, path + [action], total), estimate)
        return 9999, []

    def chooseAction(self, gameState):
        position = gameState.getAgentPosition(self.index)
        enemies = [gameState.getAgentState(i) for i in self.getOpponents(gameState)]
        seen = [enemy for enemy in enemies if enemy.getPosition() is not None]
        ghosts = [e.getPosition() for e in seen if not e.isPacman and e.scaredTimer == 0]
        food = self.getFood(gameState).asList()
        if gameState.getAgentState(self.index).numCarrying > 3 or len(food) <= 2:
            goals = self.border
        else:
            goals = sorted(food, key=lambda p: self.getMazeDistance(position, p))[:10]
        path = min(self.aStar(position, goal, ghosts) for goal in goals)[1]
        return path[0] if path else random.choice(gameState.getLegalActions(self.index))
