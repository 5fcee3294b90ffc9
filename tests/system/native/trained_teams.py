"""Teams that learn to walk east with a real package, and are submitted with their weights.

Each team checks its model's answers at every move, so a match without a forfeit shows that the
weights were loaded and evaluated correctly.
"""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

_DATA = """
import numpy as np
X = np.random.default_rng(0).uniform(-1, 1, (200, 2)).astype('float32')
y = (X[:, 0] > 0).astype('int64')
"""
_AGENT = """
from captureAgents import CaptureAgent

def createTeam(first, second, isRed):
    return [Learner(first), Learner(second)]

class Learner(CaptureAgent):
    def chooseAction(self, gameState):
        answers = [int(each) for each in predict([[-0.9, 0.0], [0.9, 0.0]])]
        assert answers == [0, 1], answers
        actions = gameState.getLegalActions(self.index)
        return 'East' if 'East' in actions else actions[0]
"""
_NETWORK = """
import torch
from torch import nn

def network():
    return nn.Sequential(
        nn.Unflatten(1, (2, 1, 1)), nn.Conv2d(2, 16, 1), nn.ReLU(), nn.Flatten(), nn.Linear(16, 2)
    )
"""


class Recipe(NamedTuple):
    training: str
    loading: str


RECIPES = {
    "torch": Recipe(
        f"""{_NETWORK}
torch.manual_seed(0)
net = network()
optimiser = torch.optim.Adam(net.parameters(), 0.05)
for _ in range(100):
    optimiser.zero_grad()
    nn.functional.cross_entropy(net(torch.tensor(X)), torch.tensor(y)).backward()
    optimiser.step()
torch.save(net.state_dict(), 'weights.pth')
""",
        f"""{_NETWORK}
torch.set_num_threads(4)
net = network().to('cuda' if torch.cuda.is_available() else 'cpu')
net.load_state_dict(torch.load('weights.pth'))
optimiser = torch.optim.Adam(net.parameters())
torch.ones(600, 600) @ torch.ones(600, 600)
buffer = torch.ones(300_000_000, dtype=torch.uint8)
def predict(rows):
    return net(torch.tensor(rows)).argmax(1)
""",
    ),
    "keras": Recipe(
        """
import keras
keras.utils.set_random_seed(0)
model = keras.Sequential([keras.Input((2,)), keras.layers.Dense(2, activation='softmax')])
model.compile(keras.optimizers.Adam(0.1), 'sparse_categorical_crossentropy')
model.fit(X, y, epochs=10, verbose=0)
model.save('model.keras')
""",
        """
import keras, numpy as np
model = keras.models.load_model('model.keras')
def predict(rows):
    return model.predict(np.array(rows), verbose=0).argmax(1)
""",
    ),
    "sklearn": Recipe(
        """
import joblib, pandas as pd
from sklearn.ensemble import RandomForestClassifier
forest = RandomForestClassifier(5, n_jobs=-1, random_state=0)
joblib.dump(forest.fit(pd.DataFrame(X, columns=['x', 'y']), y), 'forest.joblib')
""",
        """
import joblib, pandas as pd
from scipy.special import softmax
forest = joblib.load('forest.joblib')
def predict(rows):
    return softmax(forest.predict_proba(pd.DataFrame(rows, columns=['x', 'y'])), 1).argmax(1)
""",
    ),
}


def train(name: str, folder: Path, packages: Path) -> Path:
    """Train outside the jail, as a student would, and return the team's folder."""
    team = folder / name
    team.mkdir()
    (team / "train.py").write_text(_DATA + RECIPES[name].training)
    (team / "myTeam.py").write_text(RECIPES[name].loading + _AGENT)
    environment = {"PYTHONPATH": str(packages), "KERAS_BACKEND": "torch", "HOME": str(folder)}
    done = subprocess.run(
        [sys.executable, "-S", "train.py"],
        cwd=team,
        env={**os.environ, **environment},
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stderr
    return team
