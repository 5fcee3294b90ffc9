"""Two raiders that share out the food and plan the shortest pair of routes through it."""

from itertools import pairwise

from capture import MIN_FOOD
from roles import Raider

MAX_PLANNED = 60
PART_SIZES = (0, 1, 0, 3, 0, 6)  # how much food is moved together, turn by turn


def createTeam(firstIndex, secondIndex, isRed):
    routes = {firstIndex: [], secondIndex: []}
    return [Navigator(firstIndex, routes), Navigator(secondIndex, routes)]


class Navigator(Raider):
    """`routes` has each agent's food in the order of eating. Both agents share and improve it."""

    def __init__(self, index, routes):
        super().__init__(index)
        self.routes, self.turns = routes, 0

    def registerInitialState(self, gameState):
        Raider.registerInitialState(self, gameState)
        self.wayHome = {
            cell: self.getMazeDistance(cell, self.nearest(cell, self.doors))
            for cell in self.neighbours
        }
        self.skipped = self.remotest(self.getFood(gameState).asList())

    def remotest(self, food):
        """Return the food to leave behind, because the match ends when `MIN_FOOD` is left."""

        def remoteness(cell):
            distances = sorted(self.getMazeDistance(cell, other) for other in food)
            apart = sum(min(4, self.getMazeDistance(cell, other)) for other in skipped)
            return sum(distances[2:5]) + self.wayHome[cell] / 2 - 2 * apart

        skipped = []
        for _ in food[:MIN_FOOD]:
            skipped.append(max((cell for cell in food if cell not in skipped), key=remoteness))
        return skipped

    def bestFood(self, gameState, here, food, paths):
        self.plan(gameState, food)
        planned = (cell for cell in self.routes[self.index][:3] if cell in paths and cell != here)
        if not self.routes[self.index] and self.routes[(self.index + 2) % 4] and len(food) < 8:
            return None
        return next(planned, None) or Raider.bestFood(self, gameState, here, food, paths)

    def plan(self, gameState, food):
        """Insert new food where it costs least. Every other turn, do so again for all food."""
        starts = {index: gameState.getAgentPosition(index) for index in self.routes}
        wanted = [cell for cell in food if cell not in self.skipped]
        left = set(sorted(wanted, key=self.wayHome.get)[:MAX_PLANNED])
        for route in self.routes.values():
            route[:] = [cell for cell in route if cell in left]
            left -= set(route)
        for cell in sorted(left, key=lambda cell: (-self.wayHome[cell], cell)):
            self.insert([cell], starts)
        self.turns += 1
        if size := PART_SIZES[self.turns % len(PART_SIZES)]:
            for route in self.routes.values():
                for at in range(0, len(route), min(size, 2)):
                    if part := route[at : at + size]:
                        del route[at : at + size]
                        self.insert(part, starts)

    def insert(self, part, starts):
        """Insert consecutive food, in either direction, so that both agents finish early."""
        lengths = {index: self.length([starts[index], *self.routes[index]]) for index in starts}
        inner, choices = self.length(part) - self.wayHome[part[-1]], []
        for index, route in self.routes.items():
            other = lengths[(index + 2) % 4]
            for at, (before, after) in enumerate(pairwise([starts[index], *route, None])):
                for one in (part, part[::-1])[: len(part)]:
                    added = self.leg(before, one[0]) + inner + self.leg(one[-1], after)
                    own = lengths[index] + added - self.leg(before, after)
                    choices.append((2 * max(own, other) + own + other, index, at, one))
        _, index, at, one = min(choices)
        self.routes[index][at:at] = one

    def leg(self, start, end):
        """Return the distance to `end`, or to the border if `end` is None."""
        return self.getMazeDistance(start, end) if end else self.wayHome[start]

    def length(self, cells):
        return sum(map(self.leg, cells, [*cells[1:], None]))
