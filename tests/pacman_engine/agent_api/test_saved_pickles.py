"""Pickles that students saved with an earlier release still load. See tests/data/pickles."""

import json
import shutil
from pathlib import Path

import pytest

from tests.pacman_engine.cli.cli_runner import run

PICKLES = Path(__file__).parents[2] / "data" / "pickles"
TEAM = """
import pickle
from captureAgents import CaptureAgent

def createTeam(first, second, isRed):
    with open("saved.pickle", "rb") as file:
        objects, expected = pickle.load(file)
    assert (objects["weights"]["food"], objects["weights"]["other"]) == (1.5, 0)
    assert [container.pop() for container in objects["containers"]] == [3, 2, 1]
    assert objects["food"].asList() == expected["food"]
    assert objects["agent"].getPosition() == expected["position"]
    assert objects["layout"].walls.asList() == expected["walls"]
    assert objects["data"].agentStates[0] == objects["agent"]
    assert str(objects["state"]) == expected["text"]
    for state in (objects["state"], objects["successor"]):
        assert state.getLegalActions(0) == expected["actions"]
        assert state.generateSuccessor(0, "Stop").getRedFood() == objects["food"]
    agent = CaptureAgent(0)
    vars(agent).update(objects["attributes"])
    ends = [objects["state"].getAgentPosition(index) for index in (0, 1)]
    assert agent.getMazeDistance(*ends) == agent.distancer.getDistance(*ends)
    assert agent.getMazeDistance(*ends) == expected["distance"]
    assert objects["function"]((0, 0), (1, 2)) == 3
    print("loaded", len(objects))
    return [Idle(first), Idle(second)]

class Idle(CaptureAgent):
    def chooseAction(self, state):
        return "Stop"
"""


@pytest.mark.parametrize("backend", ["wasm", "none"])
@pytest.mark.parametrize("release", ["2e996a7", "6d10c03d"])
def test_a_team_can_use_a_pickle_saved_with_an_earlier_release(tmp_path, capsys, backend, release):
    (tmp_path / "myTeam.py").write_text(TEAM)
    shutil.copy(PICKLES / f"{release}.pickle", tmp_path / "saved.pickle")
    teams = ("--red", str(tmp_path), "--blue", "baseline")
    assert run("play", *teams, "--length", "4", "--sandbox", backend, "--json", "-") == 0
    result = json.loads(capsys.readouterr().out)
    assert result["logs"]["red"]["fault"] is None
    assert "loaded 10" in result["logs"]["red"]["stdout"]
