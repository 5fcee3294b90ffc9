"""A team that prints what a random rollout costs in several styles, as JSON. See `simulation`."""

import json
import random
import time

from captureAgents import CaptureAgent
from game import Actions

STEPS, ROUNDS = 20, 20


def createTeam(firstIndex, secondIndex, isRed):
    return [Timer(firstIndex), Timer(secondIndex)]


def seconds(function, *arguments):
    random.seed(0)
    began = time.perf_counter()
    for _ in range(ROUNDS):
        function(*arguments)
    return time.perf_counter() - began


class Timer(CaptureAgent):
    def chooseAction(self, gameState):
        if self.index == 0:
            print(json.dumps(self.costs(gameState)))
        return "Stop"

    def costs(self, gameState):
        walls = gameState.getWalls()
        neighbours = {cell: Actions.getLegalNeighbors(cell, walls) for cell in walls.asList(False)}
        food = set(self.getFood(gameState).asList())
        each_step = {
            "nearest food": self.nearest_food,
            "str": str,
            "hash": hash,
            "4 getAgentState": lambda state: [state.getAgentState(i) for i in range(4)],
            "4 getAgentPosition": lambda state: [state.getAgentPosition(i) for i in range(4)],
            "deepCopy": lambda state: state.deepCopy(),
        }
        plain = seconds(self.rollout, gameState, None)
        costs = {
            f"{name} at each step / plain": seconds(self.rollout, gameState, extra) / plain
            for name, extra in each_step.items()
        }
        here = gameState.getAgentPosition(self.index)
        costs["plain / cells only"] = plain / seconds(walk, here, neighbours, food)
        in_list, in_set = (
            seconds(lambda cells: [cell in cells for cell in neighbours], kind(walls.asList()))
            for kind in (list, set)
        )
        return {**costs, "in a list of walls / in a set": in_list / in_set}

    def rollout(self, state, extra):
        for _ in range(STEPS):
            action = random.choice(state.getLegalActions(self.index))
            state = state.generateSuccessor(self.index, action)
            if extra:
                extra(state)

    def nearest_food(self, state):
        here = state.getAgentPosition(self.index)
        return min(self.getMazeDistance(here, cell) for cell in self.getFood(state).asList())


def walk(cell, neighbours, food):
    visited = set()
    for _ in range(STEPS):
        cell = random.choice(neighbours[cell])
        visited.add(cell)
    return len(visited & food)
