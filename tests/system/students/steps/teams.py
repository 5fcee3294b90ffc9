"""The code that the student, and the course's staff, have written."""

from __future__ import annotations

from textwrap import indent

LIBRARY = {
    "coursekit.py": "def last(actions):\n    return sorted(actions)[-1]\n",
    "maps/__init__.py": "",
    "maps/sizes.py": "SMALL = 28\n",
}
_TEAM = """\
# Zoë's team 👻
{top}
from captureAgents import CaptureAgent


def createTeam(firstIndex, secondIndex, isRed, **options):
    return [Agent(firstIndex), Agent(secondIndex)]


class Agent(CaptureAgent):
    def chooseAction(self, gameState):
        actions = gameState.getLegalActions(self.index)
{move}
        return actions[0]
"""
RECURSION = """
import functools, sys
sys.setrecursionlimit(1_000_000)
depth = 0

def descend(_):
    global depth
    depth += 1
    return sorted([0], key=functools.partial(descend))
"""


def team(move: str = "", top: str = "") -> str:
    return _TEAM.format(top=top, move=indent(move, " " * 8))


COURSE_TEAM = team(
    top=f"import coursekit\nfrom maps.sizes import SMALL\n{RECURSION}",
    move="""\
if not depth:  # The fuel of this move shows how deep the stack is.
    try:
        descend(0)
    except RecursionError:
        pass
gameState.getLegalActions(self.getOpponents(gameState)[0])  # needs the course's full sight
if len(self.observationHistory) == SMALL:  # later than the check looks
    raise ValueError("fix me")
actions = [coursekit.last(actions)]""",
)
