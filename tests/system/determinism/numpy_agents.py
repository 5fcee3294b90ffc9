"""Teams that use numpy, like those of students who trained a model on their own computer."""

from __future__ import annotations

import io
import random
import struct
import zipfile

from pacman_engine.teams.upload.archive import TeamArchive

INPUTS, HIDDEN = 7, 32
_MOVES = ("North", "South", "East", "West", "Stop")
_HEAD = """
import random
import numpy as np
from captureAgents import CaptureAgent

def createTeam(first, second, isRed):
    return [Agent(first), Agent(second)]
"""
_NET = f"""
WEIGHTS = np.load("weights.npz")

class Agent(CaptureAgent):
    def chooseAction(self, state):
        x, y = state.getAgentPosition(self.index)
        food = np.array(self.getFood(state).asList()).reshape(-1, 2)
        near = np.abs(food - (x, y)).sum(axis=1).min(initial=50)
        seen = np.array([x, y, near, *state.getAgentDistances()]) / 20
        hidden = np.maximum(seen @ WEIGHTS["first"], 0)
        values = hidden @ WEIGHTS["second"]
        chances = np.exp(values - values.max())
        legal = [name in state.getLegalActions(self.index) for name in {_MOVES}]
        chances = np.where(legal, chances, 0)
        print(chances.sum())
        return str(np.random.choice({_MOVES}, p=chances / chances.sum()))
"""
_SEARCH = """
STEPS = {"North": (0, 1), "South": (0, -1), "East": (1, 0), "West": (-1, 0)}

class Agent(CaptureAgent):
    def registerInitialState(self, state):
        walls = state.getWalls()
        self.open = np.ones((walls.width, walls.height), dtype=bool)
        self.open[tuple(np.array(walls.asList()).T)] = False
        self.draw = np.random.default_rng()

    def chooseAction(self, state):
        worth = np.zeros(self.open.shape)
        for x, y in self.getFood(state).asList():
            worth[x, y] = 1
        value = worth.copy()
        for _ in range(30):
            around = [np.roll(value, step, (0, 1)) for step in STEPS.values()]
            value = np.where(self.open, worth + 0.9 * np.max(around, axis=0), 0)
        x, y = state.getAgentPosition(self.index)
        tries = {}
        for action in state.getLegalActions(self.index):
            dx, dy = STEPS.get(action, (0, 0))
            walks = self.draw.integers(-1, 2, (8, 5, 2)).cumsum(axis=1) + (x + dx, y + dy)
            walks = walks.clip(0, np.array(self.open.shape) - 1)
            tries[action] = value[x + dx, y + dy] + 0.1 * value[walks[..., 0], walks[..., 1]].mean()
        print(max(tries.values()))
        return max(sorted(tries), key=tries.get)
"""
_SCIENTIST = """
class Agent(CaptureAgent):
    def chooseAction(self, state):
        known = np.array([self.index, *state.getAgentDistances()], dtype=float)
        square = np.vander(known + np.random.rand(5), 5) + np.eye(5)
        waves = np.fft.fft(np.sin(square).ravel())
        print(np.linalg.eigvals(square), np.linalg.solve(square, known), waves.sum())
        np.save("waves.npy", np.angle(waves))
        angles = np.load("waves.npy")
        legal = sorted(state.getLegalActions(self.index))
        return legal[int(np.abs(angles).sum() * 1000) % len(legal)]
"""


def npy(rows: int, columns: int, rng: random.Random) -> bytes:
    """Return the bytes of an `.npy` file that holds a matrix of random numbers."""
    described = f"{{'descr': '<f4', 'fortran_order': False, 'shape': ({rows}, {columns}), }}"
    head = described.ljust(117).encode() + b"\n"
    numbers = [rng.gauss(0, 1) for _ in range(rows * columns)]
    start = b"\x93NUMPY\x01\x00" + struct.pack("<H", len(head))
    return start + head + struct.pack(f"<{len(numbers)}f", *numbers)


def weights() -> bytes:
    """Return the bytes of an `.npz` file with the weights of an untrained neural network."""
    rng, file = random.Random(7), io.BytesIO()
    with zipfile.ZipFile(file, "w") as archive:
        for name, shape in {"first": (INPUTS, HIDDEN), "second": (HIDDEN, len(_MOVES))}.items():
            archive.writestr(zipfile.ZipInfo(f"{name}.npy"), npy(*shape, rng))
    return file.getvalue()


def _team(source: str, **files: bytes) -> TeamArchive:
    content = {name.replace("__", "."): data for name, data in files.items()}
    return TeamArchive({"myTeam.py": (_HEAD + source).encode(), **content}, "myTeam.py")


NUMPY_AGENTS = {
    "a net with saved weights": _team(_NET, weights__npz=weights()),
    "search on arrays": _team(_SEARCH),
    "linear algebra and waves": _team(_SCIENTIST),
}
