"""The raider and the defender from which several built-in teams are made."""

import random

from capture import DUMP_FOOD_ON_DEATH as CARRIES_FOOD
from capture import MIN_FOOD
from captureAgents import CaptureAgent
from game import Actions

NEAR = 5
STUCK_MOVES = 8


class Role(CaptureAgent):
    """An agent whose `nextCell` returns its own cell or a neighbouring one."""

    def registerInitialState(self, gameState):
        CaptureAgent.registerInitialState(self, gameState)
        walls = gameState.getWalls()
        self.neighbours = {
            cell: [one for one in Actions.getLegalNeighbors(cell, walls) if one != cell]
            for cell in walls.asList(False)
        }
        self.home = {cell for cell in self.neighbours if gameState.isRed(cell) == self.red}
        doors = [cell for cell in sorted(self.home) if set(self.neighbours[cell]) - self.home]
        self.doors = doors or [gameState.getAgentPosition(self.index)]

    def chooseAction(self, gameState):
        here = gameState.getAgentPosition(self.index)
        self.me = gameState.getAgentState(self.index)
        self.enemies = [gameState.getAgentState(i) for i in self.getOpponents(gameState)]
        self.visible = [(one, one.getPosition()) for one in self.enemies if one.getPosition()]
        self.invaders = [cell for one, cell in self.visible if one.isPacman]
        x, y = self.nextCell(gameState, here)
        return Actions.vectorToDirection((x - here[0], y - here[1]))

    def nearest(self, here, cells):
        return min(cells, key=lambda cell: self.getMazeDistance(here, cell))


class Raider(Role):
    """Walks only where it arrives before every visible ghost, and tries another door if stuck.

    Without a `bag`, it goes home only when it has no safe food left to eat, or no time.
    """

    def __init__(self, index, bag=None, eatsCapsules=True):
        super().__init__(index)
        self.bag, self.eatsCapsules = bag, eatsCapsules
        self.recent, self.detour = [], None

    def nextCell(self, gameState, here):
        food = self.getFood(gameState).asList()
        if self.me.isPacman and here in food and self.isSafe(here, 1):
            return here  # under legacy rules, food on the border takes a turn
        paths = self.search(here, self.isSafe)
        self.planDetour(gameState, here)
        if self.detour and here in self.home:
            inside = self.search(here, lambda cell, _: cell in self.home and self.isSafe(cell, 1))
            if self.detour in inside:
                return inside[self.detour][1]
            self.detour = None
        if goal := self.goal(gameState, here, food, paths):
            return paths[goal][1]
        if here not in self.home:
            return paths[list(paths)[-1]][1]  # trapped, so survive for as long as possible
        target = self.nearest(here, food or self.doors)
        return min(
            [here, *self.neighbours[here]],
            key=lambda cell: (not self.isSafe(cell, 1), self.getMazeDistance(cell, target)),
        )

    def search(self, here, isOpen):
        """Return {cell: (steps, first step)} for the cells that can be reached, nearest first."""
        paths, queue = {here: (0, here)}, [here]
        for cell in queue:
            steps, first = paths[cell]
            for one in self.neighbours[cell]:
                if one not in paths and isOpen(one, steps + 1):
                    paths[one] = steps + 1, first if steps else one
                    queue.append(one)
        return paths

    def isSafe(self, cell, steps):
        """Return True if no visible enemy can catch this agent in `cell` after so many steps."""
        if cell in self.home:
            threats = self.invaders if self.me.scaredTimer >= steps else ()
        else:
            threats = [at for one, at in self.visible if one.scaredTimer <= steps]
        return not threats or all(self.getMazeDistance(cell, at) > steps for at in threats)

    def isChased(self, here):
        ghosts = [cell for one, cell in self.visible if one.scaredTimer < 3]
        return any(self.getMazeDistance(here, ghost) <= NEAR for ghost in ghosts)

    def planDetour(self, gameState, here):
        """Choose a distant door after a stand-off, unless the stand-off protects a lead."""
        self.recent = [*self.recent[1 - STUCK_MOVES :], here]
        if self.detour == here:
            self.detour = None
        isStuck = len(self.recent) == STUCK_MOVES and len(set(self.recent)) <= 3
        if isStuck and not (self.getScore(gameState) > 0 and self.isChased(here)):
            far = [door for door in self.doors if self.getMazeDistance(here, door) >= NEAR]
            self.recent, self.detour = [], random.choice(far or sorted(self.home))

    def goal(self, gameState, here, food, paths):
        """Return the cell in `paths` to go to, or None if none is of any use."""
        capsules = self.getCapsules(gameState) if self.eatsCapsules else []
        capsule = next((cell for cell in paths if cell in capsules), None)
        door = next((cell for cell in paths if cell in self.home), None)
        dot = self.bestFood(gameState, here, food, paths)
        calm = min(one.scaredTimer for one in self.enemies)
        wayHome = self.getMazeDistance(here, self.nearest(here, self.doors))
        carried = self.me.numCarrying if CARRIES_FOOD else 0
        isLate = carried and gameState.data.timeleft // 4 <= wayHome + 4
        isFull = self.bag and carried >= self.bag and calm < wayHome + 3
        isDone = CARRIES_FOOD and len(food) <= MIN_FOOD
        if self.detour or isLate or isDone or isFull:
            return door or capsule
        if capsule and calm < 3 and (self.isChased(here) or paths[capsule][0] <= 2):
            return capsule
        return dot if dot or here in self.home else capsule or door

    def bestFood(self, gameState, here, food, paths):
        """Return the nearest food in `paths`, preferring food that is not nearer the teammate."""
        mate = next(i for i in self.getTeam(gameState) if i != self.index)
        other = gameState.getAgentPosition(mate)

        def price(cell):
            steps = paths[cell][0]
            return steps + (6 if self.getMazeDistance(other, cell) < steps else 0)

        return min(
            (cell for cell in food if cell in paths and cell != here), key=price, default=None
        )


class Defender(Role):
    """Stays on its own half and chases visible invaders. Otherwise it goes to its `post`."""

    waypoint = None

    def nextCell(self, gameState, here):
        post = self.post(gameState, here)
        goal = self.nearest(here, self.invaders) if self.invaders else post
        door = self.nearest(goal, self.doors)

        def price(cell):
            distance = self.getMazeDistance(cell, goal)
            if self.me.scaredTimer and self.invaders:
                distance = abs(distance - 2) + 9 * (distance < 2)
            return cell not in self.home, distance, self.getMazeDistance(cell, door)

        return min([here, *self.neighbours[here]], key=price)

    def post(self, gameState, here):
        """Return the next stop of a patrol between the team's pieces of food."""
        if self.waypoint in (None, here):
            food = self.getFoodYouAreDefending(gameState).asList()
            self.waypoint = random.choice(food or self.doors)
        return self.waypoint
