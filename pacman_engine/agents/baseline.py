"""The standard baseline team of the Berkeley contest: one reflex agent attacks, one defends.

The attacker always walks to the nearest food and returns home only when at most two pieces are
left. The defender stays on its own half and chases any invader it can see. Both classes are in the
`baselineTeam` module, so your own agents can subclass them.
"""

from baselineTeam import DefensiveReflexAgent, OffensiveReflexAgent


def createTeam(firstIndex, secondIndex, isRed):
    return [OffensiveReflexAgent(firstIndex), DefensiveReflexAgent(secondIndex)]
