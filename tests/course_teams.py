"""Teams that are written for a course's own game, and crash in the default one."""

from __future__ import annotations

from pathlib import Path

import networkx

from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.archive import TeamArchive
from pacman_engine.teams.upload.library_upload import find_library

MINIMAX = b"""\
from captureAgents import CaptureAgent


def createTeam(first, second, isRed):
    return [Minimax(first), Minimax(second)]


class Minimax(CaptureAgent):
    def chooseAction(self, state):
        actions = state.getLegalActions(self.index)
        return max(actions, key=lambda one: self.worst(state.generateSuccessor(self.index, one)))

    def worst(self, state):
        enemies = self.enemies(state)
        replies = [(one, action) for one in enemies for action in state.getLegalActions(one)]
        return min(self.value(state.generateSuccessor(*reply)) for reply in replies)

    def enemies(self, state):
        return self.getOpponents(state)

    def value(self, state):
        me, food = state.getAgentState(self.index), self.getFood(state).asList()
        goals = [me.start.pos] if me.isPacman and me.numCarrying > 1 else food or [me.start.pos]
        way = min(self.getMazeDistance(me.getPosition(), goal) for goal in goals)
        return 200 * self.getScore(state) - 100 * len(food) - way
"""
"""Needs full sight, because it simulates the moves of both opponents."""

ROUTES = b"""\
import random

import routes
from captureAgents import CaptureAgent


def createTeam(first, second, isRed):
    return [Walker(first), Walker(second)]


class Walker(CaptureAgent):
    def registerInitialState(self, state):
        super().registerInitialState(state)
        self.graph = routes.graph_of(state.getWalls())

    def chooseAction(self, state):
        me = state.getAgentPosition(self.index)
        goal = min(self.getFood(state).asList(), key=lambda dot: self.getMazeDistance(me, dot))
        print(state.getAgentDistances())
        return routes.first_step(self.graph, me, goal) or random.choice(
            state.getLegalActions(self.index)
        )
"""
"""Needs a library with the module `routes`."""

_ROUTES_WITH_NETWORKX = b"""\
import networkx
from game import Actions


def graph_of(walls):
    graph = networkx.grid_2d_graph(walls.width, walls.height)
    graph.remove_nodes_from(walls.asList())
    return graph


def first_step(graph, start, goal):
    for x, y in networkx.astar_path(graph, start, goal)[1:2]:
        return Actions.vectorToDirection((x - start[0], y - start[1]))
"""
SMALL_LIBRARY = Library(
    {"routes.py": b"def graph_of(walls): pass\ndef first_step(graph, start, goal): pass\n"}
)


def team(source: bytes) -> TeamArchive:
    return TeamArchive({"myTeam.py": source}, "myTeam.py")


def networkx_library() -> Library:
    """Return the installed networkx, with its tests as in its wheel, and `routes`."""
    package = find_library(Path(networkx.__file__).parent)
    return Library({**package.files, "routes.py": _ROUTES_WITH_NETWORKX})
