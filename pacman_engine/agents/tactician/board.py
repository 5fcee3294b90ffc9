"""Layout analysis that the tactician team runs before the first move."""

from game import Actions


class Board:
    """The team's border cells (`doors`), the middle one (`gate`) and the depth of each dead end."""

    def __init__(self, gameState, red):
        layout = gameState.data.layout
        self.red, self.middle = red, layout.width // 2
        x = self.middle - 1 if red else self.middle
        self.doors = [(x, y) for y in range(layout.height) if not gameState.hasWall(x, y)]
        self.gate = self.doors[len(self.doors) // 2]
        self.depths = deadEnds(gameState.getWalls())
        self.dots = None

    def isHome(self, cell):
        return (cell[0] < self.middle) == self.red

    def depth(self, cell):
        """Return the number of steps needed to leave a dead end, or 0 if the cell is not in one."""
        return self.depths.get(cell, 0)

    def vanished(self, dots):
        """Return the cells whose food has been eaten since the previous call."""
        before, self.dots = self.dots, set(dots)
        return [] if before is None else [cell for cell in sorted(before) if cell not in self.dots]


def deadEnds(walls):
    """Return {cell: steps to the exit} for every cell in a dead end.

    Repeatedly fill in cells that have only one open neighbour, as you would when solving a maze on
    paper. The cells that are filled in last are the closest to the exit.
    """
    ways = {
        cell: {n for n in Actions.getLegalNeighbors(cell, walls) if n != cell}
        for cell in walls.asList(False)
    }
    order = [cell for cell, around in ways.items() if len(around) <= 1]
    outside = {}
    for cell in order:
        for neighbour in ways.pop(cell):
            outside[cell] = neighbour
            ways[neighbour].discard(cell)
            if len(ways[neighbour]) == 1:
                order.append(neighbour)
    depths = {}
    for cell in reversed(order):
        depths[cell] = depths.get(outside.get(cell), 0) + 1
    return depths
