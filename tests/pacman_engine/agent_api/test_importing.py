"""Tests for the import aliases of the Berkeley contest's modules, such as `captureAgents`."""

from __future__ import annotations

import importlib
import json
import subprocess
import sys
from typing import Any

import pytest

from pacman_engine.agent_api import importing

ALIASES = [
    ("captureAgents", "capture_agents"),
    ("distanceCalculator", "distance_calculator"),
    ("baselineTeam", "baseline_team"),
    ("textDisplay", "text_display"),
    ("captureGraphicsDisplay", "graphicsDisplay"),
    ("graphicsUtils", "graphics_utils"),
    ("keyboardAgents", "keyboard_agents"),
    ("mazeGenerator", "maze_generator"),
    ("game", "game"),
    ("util", "util"),
    ("layout", "layout"),
    ("capture", "capture"),
]


def run_python(code: str) -> Any:
    """Run `code` in a new interpreter and return its output parsed as JSON."""
    done = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, check=True)
    return json.loads(done.stdout)


@pytest.mark.parametrize(("camel", "snake"), ALIASES)
def test_all_spellings_are_one_module(camel: str, snake: str) -> None:
    with importing.installed():
        names = [camel, snake, f"contest.{camel}", f"contest.{snake}"]
        modules = {importlib.import_module(name) for name in names}
    assert len(modules) == 1


def test_aliases_are_removed_on_exit() -> None:
    with importing.installed():
        importlib.import_module("contest.util")
    assert "contest" not in sys.modules
    with pytest.raises(ModuleNotFoundError):
        importlib.import_module("captureAgents")


def test_shadowed_modules_are_restored_on_exit(monkeypatch: pytest.MonkeyPatch) -> None:
    mine = object()
    monkeypatch.setitem(sys.modules, "game", mine)  # type: ignore[arg-type]
    with importing.installed():
        assert importlib.import_module("game") is not mine
    assert sys.modules["game"] is mine


def test_common_student_imports_work() -> None:
    names: dict[str, Any] = {}
    with importing.installed():
        exec(
            "from captureAgents import *\n"
            "from game import *\n"
            "from contest.util import nearest_point, nearestPoint\n"
            "from capture import noisyDistance, compute_noisy_distance, SIGHT_RANGE, GameState\n"
            "from contest.capture import half_list, halfList, make_half_grid, AgentRules\n"
            "import contest.game as game, distanceCalculator\n"
            "from baselineTeam import ReflexCaptureAgent, OffensiveReflexAgent\n"
            "from captureGraphicsDisplay import PacmanGraphics\n"
            "assert distanceCalculator.getGrids2D is distanceCalculator.get_grids_2D\n",
            names,
        )
    for name in ("CaptureAgent", "Directions", "Actions", "Counter", "random", "time", "heapq"):
        assert name in names
    assert names["compute_noisy_distance"] is names["noisyDistance"]


def test_importing_the_package_installs_nothing() -> None:
    found = run_python(
        "import json, sys\n"
        "import pacman_engine.agent_api.from_engine_state, pacman_engine.agent_api.agent_adapter\n"
        "print(json.dumps([n for n in ('game', 'util', 'contest') if n in sys.modules]))"
    )
    assert found == []


def test_the_api_imports_only_the_standard_library() -> None:
    found = run_python(
        "import json, sys\n"
        "from pacman_engine.agent_api import importing\n"
        "importing.install()\n"
        "import captureAgents, capture, baselineTeam, contest.text_display, mazeGenerator\n"
        "tops = {name.partition('.')[0] for name in sys.modules}\n"
        "known = set(sys.stdlib_module_names) | set(importing.FLAT_NAMES)\n"
        "known |= {'pacman_engine', 'contest', '__main__', '__mp_main__'}\n"
        "known |= {n for n in tops if n.startswith(('_', 'sitecustomize'))}\n"
        "print(json.dumps(sorted(tops - known)))"
    )
    assert found == []


def test_unimplemented_methods_exit_as_on_the_original(
    capsys: pytest.CaptureFixture[str],
) -> None:
    with importing.installed():
        agents: Any = importlib.import_module("captureAgents")
    with pytest.raises(SystemExit):
        agents.Agent(0).getAction(None)
    assert "Method not implemented: getAction" in capsys.readouterr().out


def test_importing_the_api_pulls_in_nothing_slow() -> None:
    """Every team process pays for the import: 25 ms, of which 17 ms are standard modules."""
    found = run_python(
        "import json, sys\n"
        "before = set(sys.modules)\n"
        "import pacman_engine.agent_api.from_engine_state, pacman_engine.agent_api.agent_adapter\n"
        "import pacman_engine.agent_api.modules.capture_agents\n"
        "slow = {'pathlib', 'tempfile', 'subprocess', 'hashlib', 'importlib.resources', 'socket',\n"
        "        'asyncio', 'logging', 'unittest', 'json.decoder', 'argparse', 'zipfile', 'ssl'}\n"
        "print(json.dumps(sorted((set(sys.modules) - before) & slow)))"
    )
    assert found == []
