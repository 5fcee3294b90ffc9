"""Helper functions that the sentinels use to patrol their half."""


def bordersOf(gameState, red):
    """Return the open cells on the team's side of the border, from bottom to top."""
    layout = gameState.data.layout
    x = layout.width // 2 - 1 if red else layout.width // 2
    return [(x, y) for y in range(layout.height) if not gameState.hasWall(x, y)]


def vanishedDots(agent, gameState):
    """Return the cells where the team's food has been eaten since the agent's previous move."""
    before = agent.getPreviousObservation()
    if before is None:
        return []
    now = set(agent.getFoodYouAreDefending(gameState).asList())
    return [cell for cell in agent.getFoodYouAreDefending(before).asList() if cell not in now]
