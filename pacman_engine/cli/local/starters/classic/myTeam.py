"""Starter team: one agent collects food while the other defends.

Both agents work the same way: `chooseTarget` picks a cell to go
to, and `chooseAction` takes one step along the shortest path to
it. To try your own strategy, start by editing `chooseTarget`.

Ideas: collect more food, guard the border, eat capsules, avoid
dead ends, or find a way around a ghost that blocks the path.
"""

import random

from capture import DUMP_FOOD_ON_DEATH, GameState
from captureAgents import CaptureAgent
from game import Actions, Directions

# Food must be carried home, unless your course scores it at once.
CARRY_HOME = DUMP_FOOD_ON_DEATH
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

    def registerInitialState(self, gameState: GameState):
        """Called once before the first move.

        Do any slow set-up here (usually up to 15 seconds).
        """
        # The base class sets up getMazeDistance.
        CaptureAgent.registerInitialState(self, gameState)
        self.border = self.findBorder(gameState)

    def chooseAction(self, gameState: GameState):
        """Called on every turn.

        Return a legal action, usually within 1 second.
        """
        here = gameState.getAgentPosition(self.index)
        target = self.chooseTarget(gameState, here)
        isPacman = gameState.getAgentState(self.index).isPacman
        if isPacman and here in self.getFood(gameState).asList():
            # Under legacy rules, food on the border takes a turn.
            return Directions.STOP

        def cost(action):
            cell = Actions.getSuccessor(here, action)
            return self.isDangerous(gameState, cell), self.getMazeDistance(cell, target)

        actions = gameState.getLegalActions(self.index)
        actions = [one for one in actions if one != Directions.STOP]
        random.shuffle(actions)  # break ties at random
        return min(actions, key=cost)

    def chooseTarget(self, gameState: GameState, here):
        """Return the (x, y) cell to move towards (never a wall)."""
        raise NotImplementedError

    def isDangerous(self, gameState: GameState, cell):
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

    def findBorder(self, gameState: GameState):
        """Return the open cells on our side of the border."""
        middle = gameState.data.layout.width // 2
        x = middle - 1 if self.red else middle
        return [cell for cell in gameState.getWalls().asList(False) if cell[0] == x]

    def nearest(self, here, cells):
        """Return the cell in `cells` that is closest to `here`."""
        return min(cells, key=lambda cell: self.getMazeDistance(here, cell))


class Attacker(Walker):
    """Eats the nearest food, and carries it home if necessary."""

    def chooseTarget(self, gameState: GameState, here):
        dots = self.getFood(gameState).asList()
        home = self.nearest(here, self.border)
        carried = gameState.getAgentState(self.index).numCarrying
        # The four agents take turns.
        ownMovesLeft = gameState.data.timeleft // 4
        late = ownMovesLeft < self.getMazeDistance(here, home) + 5
        full = carried >= FULL_BAG or (carried and late)
        if (CARRY_HOME and full) or len(dots) <= 2:
            return home
        return self.nearest(here, dots)


class Defender(Walker):
    """Chases visible invaders, or else patrols our half."""

    waypoint = None

    def chooseTarget(self, gameState: GameState, here):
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
