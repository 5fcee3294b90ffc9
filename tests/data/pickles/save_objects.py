"""A team that pickles one object of each class that students can save. See README.md."""

import os
import pickle

import util
from captureAgents import CaptureAgent


def createTeam(first, second, isRed):
    return [Saver(first), Saver(second)]


class Saver(CaptureAgent):
    def registerInitialState(self, state):
        CaptureAgent.registerInitialState(self, state)
        if self.index != 0:
            return
        weights, stack, queue, heap = util.Counter(), util.Stack(), util.Queue(), util.PriorityQueue()
        weights["food"] = 1.5
        for number in (2, 1, 3):
            stack.push(number)
            queue.push(number)
            heap.push(number, number)
        objects = {
            "weights": weights,
            "containers": [stack, queue, heap],
            "food": state.getRedFood(),
            "agent": state.getAgentState(0),
            "layout": state.data.layout,
            "data": state.data,
            "state": state,
            "successor": state.generateSuccessor(0, "Stop"),
            "attributes": vars(self),
            "function": util.manhattanDistance,
        }
        expected = {
            "food": state.getRedFood().asList(),
            "position": state.getAgentPosition(0),
            "walls": state.getWalls().asList(),
            "actions": state.getLegalActions(0),
            "text": str(state),
            "distance": self.getMazeDistance(state.getAgentPosition(0), state.getAgentPosition(1)),
        }
        with open(os.environ["PICKLE_FILE"], "wb") as file:
            pickle.dump((objects, expected), file)

    def chooseAction(self, state):
        return "Stop"
