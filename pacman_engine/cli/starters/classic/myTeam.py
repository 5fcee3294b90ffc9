"""Starter team: one agent collects food while the other defends.

Both agents work the same way: `chooseTarget` picks a cell to go
to, and `chooseAction` takes one step along the shortest path to
it. To try your own strategy, start by editing `chooseTarget`.

Ideas: carry more food, guard the border, eat capsules, avoid dead
ends, or find a way around a ghost that blocks the path.
"""

import random

from captureAgents import CaptureAgent
from game import Actions, Directions

# The attacker heads home once it is carrying this much food.
FULL_BAG = 2
# A cell is unsafe if a ghost is fewer than this many steps away.
DANGER = 2


def createTeam(firstIndex, secondIndex, isRed):
    """Return your two agents.

    Their indices are 0 and 2 if you are red, or 1 and 3 if blue.
    """
    return [Attacker(firstIndex), Defender(secondIndex)]


class Walker(CaptureAgent):
    """Base class: walks towards a target while avoiding ghosts."""

    def registerInitialState(self, gameState):
        """Called once before the first move.

        Do any slow set-up here (the limit is 15 seconds).
        """
        # The base class sets up getMazeDistance.
        CaptureAgent.registerInitialState(self, gameState)
        self.border = self.findBorder(gameState)

    def chooseAction(self, gameState):
        """Called on every turn.

        Return one of the legal actions within 1 second.
        """
        here = gameState.getAgentPosition(self.index)
        target = self.chooseTarget(gameState, here)

        def cost(action):
            cell = Actions.getSuccessor(here, action)
            return self.isDangerous(gameState, cell), self.getMazeDistance(cell, target)

        actions = gameState.getLegalActions(self.index)
        actions = [one for one in actions if one != Directions.STOP]
        random.shuffle(actions)  # break ties at random
        return min(actions, key=cost)

    def chooseTarget(self, gameState, here):
        """Return the (x, y) cell to move towards (never a wall)."""
        raise NotImplementedError

    def isDangerous(self, gameState, cell):
        """Return True if a visible ghost can catch us in `cell`."""
        if gameState.isRed(cell) == self.red:
            return False  # ghosts cannot catch us on our own half
        for enemy in self.getOpponents(gameState):
            # The position is None if the enemy is out of sight.
            position = gameState.getAgentPosition(enemy)
            state = gameState.getAgentState(enemy)
            if position is None or state.isPacman or state.scaredTimer > 1:
                continue
            if self.getMazeDistance(cell, position) < DANGER:
                return True
        return False

    def findBorder(self, gameState):
        """Return the open cells on our side of the border.

        Food scores when we carry it there.
        """
        middle = gameState.data.layout.width // 2
        x = middle - 1 if self.red else middle
        return [cell for cell in gameState.getWalls().asList(False) if cell[0] == x]

    def nearest(self, here, cells):
        """Return the cell in `cells` that is closest to `here`."""
        return min(cells, key=lambda cell: self.getMazeDistance(here, cell))


class Attacker(Walker):
    """Eats the nearest food, and carries it home to score."""

    def chooseTarget(self, gameState, here):
        dots = self.getFood(gameState).asList()
        home = self.nearest(here, self.border)
        carried = gameState.getAgentState(self.index).numCarrying
        # The four agents take turns.
        ownMovesLeft = gameState.data.timeleft // 4
        late = ownMovesLeft < self.getMazeDistance(here, home) + 5
        if carried >= FULL_BAG or len(dots) <= 2 or (carried and late):
            return home
        return self.nearest(here, dots)


class Defender(Walker):
    """Chases visible invaders, or else patrols our half."""

    waypoint = None

    def chooseTarget(self, gameState, here):
        invaders = [
            gameState.getAgentPosition(enemy)
            for enemy in self.getOpponents(gameState)
            if gameState.getAgentState(enemy).isPacman and gameState.getAgentPosition(enemy)
        ]
        scared = gameState.getAgentState(self.index).scaredTimer > 0
        if invaders and not scared:
            return self.nearest(here, invaders)
        if self.waypoint in (None, here):
            ourFood = self.getFoodYouAreDefending(gameState).asList()
            self.waypoint = random.choice(ourFood or self.border)
        return self.waypoint
