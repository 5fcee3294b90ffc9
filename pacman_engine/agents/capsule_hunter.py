"""A team built around capsules: one agent eats them, and both raid while the ghosts are scared.

The hunter runs to the nearest capsule. Both agents then collect food for as long as the scared
timer allows, and bring it home when time runs out. If there are no capsules left, the hunter guards
the middle of the border while the raider keeps collecting the nearest food.
"""

from capture import DUMP_FOOD_ON_DEATH as CARRIES_FOOD
from captureAgents import CaptureAgent
from game import Actions, Directions
from util import manhattanDistance

ENOUGH = 5
NEARBY = 5


def createTeam(firstIndex, secondIndex, isRed):
    return [CapsuleHunter(firstIndex), Raider(secondIndex)]


class CapsuleAgent(CaptureAgent):
    def registerInitialState(self, gameState):
        CaptureAgent.registerInitialState(self, gameState)
        layout = gameState.data.layout
        x = layout.width // 2 - 1 if self.red else layout.width // 2
        self.doors = [(x, y) for y in range(layout.height) if not gameState.hasWall(x, y)]

    def chooseAction(self, gameState):
        here = gameState.getAgentPosition(self.index)
        target = self.target(gameState, here)
        ghosts = self.hunters(gameState)
        rev = Directions.REVERSE[gameState.getAgentState(self.index).getDirection()]

        def price(action):
            cell = Actions.getSuccessor(here, action)
            abroad = gameState.isRed(cell) != self.red
            near = min((self.getMazeDistance(cell, ghost) for ghost in ghosts), default=9)
            danger = max(0, 3 - near) * 10 if abroad else 0
            return self.getMazeDistance(cell, target) + danger + (0.5 if action == rev else 0)

        return min(gameState.getLegalActions(self.index), key=price)

    def home(self, here):
        return min(self.doors, key=lambda door: self.getMazeDistance(here, door))

    def bag(self, gameState):
        """Return the amount of food that still has to be brought home."""
        return gameState.getAgentState(self.index).numCarrying if CARRIES_FOOD else 0

    def calmTime(self, gameState):
        """Return the number of moves for which both enemies will stay scared."""
        enemies = [gameState.getAgentState(i) for i in self.getOpponents(gameState)]
        return min(enemy.scaredTimer for enemy in enemies)

    def hunters(self, gameState):
        """Return the dangerous ghosts' positions, except far ones that full sight reveals."""
        team = [gameState.getAgentPosition(i) for i in self.getTeam(gameState)]
        enemies = [gameState.getAgentState(i) for i in self.getOpponents(gameState)]
        return [
            e.getPosition()
            for e in enemies
            if e.getPosition() and not e.isPacman and e.scaredTimer <= 2
            if any(manhattanDistance(e.getPosition(), cell) <= NEARBY for cell in team)
        ]

    def raid(self, gameState, here):
        """Return the nearest food, or the nearest border cell if it is time to go home."""
        dots = self.getFood(gameState).asList()
        home = self.home(here)
        calm = self.calmTime(gameState)
        bag = self.bag(gameState)
        timeUp = bag and calm <= self.getMazeDistance(here, home) + 2
        if len(dots) <= 2 or (bag >= ENOUGH and timeUp) or (timeUp and self.hunters(gameState)):
            return home
        return min(dots, key=lambda dot: self.getMazeDistance(here, dot))


class CapsuleHunter(CapsuleAgent):
    def target(self, gameState, here):
        capsules = self.getCapsules(gameState)
        if self.calmTime(gameState) > 4:
            return self.raid(gameState, here)
        if capsules:
            return min(capsules, key=lambda capsule: self.getMazeDistance(here, capsule))
        if self.bag(gameState):
            return self.home(here)
        enemies = [gameState.getAgentState(i) for i in self.getOpponents(gameState)]
        invaders = [e.getPosition() for e in enemies if e.isPacman and e.getPosition()]
        if invaders:
            return min(invaders, key=lambda cell: self.getMazeDistance(here, cell))
        return self.doors[len(self.doors) // 2]


class Raider(CapsuleAgent):
    def target(self, gameState, here):
        return self.raid(gameState, here)
