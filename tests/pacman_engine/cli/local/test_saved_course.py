"""Tests that a folder's tests and editor use the course's game after `login`, as `play` does."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from pacman_engine.client.course_settings import save_course_settings
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.archive import read_files
from tests.live_site import ROOT
from tests.pacman_engine.agent_api.test_stubs import pyright
from tests.pacman_engine.cli.cli_runner import run
from tests.system.students.steps.teams import LIBRARY, team
from tournament.domain.courses.models import FIRST
from tournament.pipeline.games import change_game

USES_LIBRARY = team("actions = [coursekit.last(actions)]", "import coursekit, maps.sizes")
FIRST_TURN = """
import myTeam
from pacman_engine.match.testing import first_turn
agent, state = first_turn(myTeam)
"""


@pytest.fixture
def set_library(log_in, bob, tmp_path, monkeypatch):
    """Log in to a course with its own game, and return a function that replaces its library."""
    monkeypatch.chdir(tmp_path)
    login = log_in(bob)

    def replace(files: dict[str, str]) -> None:
        library = Library({name: text.encode() for name, text in files.items()})
        game = {"rules": "full-sight,kill_points=2", "length": 40, "layouts": ["glowworm"]}
        change_game(FIRST, None, library=library, **game)
        save_course_settings(login.connect(), login.course)

    replace(LIBRARY)
    return replace


@pytest.fixture
def folder(set_library, tmp_path) -> Path:
    assert run("new", "mine") == 0
    (tmp_path / "mine" / "myTeam.py").write_text(USES_LIBRARY, "utf-8")
    return tmp_path / "mine"


def python(folder: Path, code: str) -> str:
    """Return the last line that a script prints, or its error."""
    variables = os.environ | {"PYTHONPATH": str(ROOT)}
    output = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
    done = subprocess.run([sys.executable, "-c", code], cwd=folder, env=variables, **output)
    return done.stdout.splitlines()[-1]


def test_a_test_plays_the_courses_game_with_its_library(folder):
    early = "from capture import KILL_POINTS\n"
    shown = "KILL_POINTS, state.data.timeleft, state.getAgentPosition(1) is not None"
    script = f"{early}{FIRST_TURN}agent.chooseAction(state)\nprint({shown}, state.getWalls().width)"
    assert run("play", "--red", "mine", "--blue", "wanderer", "--replay", "m.json") == 0
    played = json.loads(Path("m.json").read_bytes())
    assert played["faults"] == []
    width = len(played["layout"].splitlines()[0])
    assert python(folder, script) == f"2 40 True {width}"


def test_a_test_imports_the_current_library_before_anything_else(folder, set_library):
    set_library({"coursekit.py": "last = 'new'\n"})
    assert python(folder, "import coursekit; print(coursekit.last)") == "new"
    assert python(folder, "import maps").startswith("ModuleNotFoundError")
    assert run("logout") == 0
    assert "login" in python(folder, "import coursekit")


def test_a_folder_from_before_the_login_finds_the_library_after_the_api(folder):
    (folder / "coursekit.py").unlink()
    assert python(folder, "import util, coursekit; print(coursekit.last('ab'))") == "b"


def test_the_librarys_editor_files_are_not_submitted_and_replace_nothing(folder, set_library):
    assert list(read_files(folder).files) == ["myTeam.py"]
    set_library({**LIBRARY, "plans.py": "", "random.py": "", "extra.py": ""})
    (folder / "plans.py").write_text("MINE = 1\n")
    assert run("new", "mine", "--editor-files") == 0
    assert (folder / "extra.py").exists()
    assert not (folder / "random.py").exists()
    assert python(folder, "import util, plans; print(plans.MINE)") == "1"
    team_files = read_files(folder)
    assert (sorted(team_files.files), team_files.notes) == (["myTeam.py", "plans.py"], ())


def test_a_teams_own_typings_folder_is_kept_and_submitted(set_library, tmp_path):
    (own := tmp_path / "mine" / "typings" / "cells.py").parent.mkdir(parents=True)
    own.write_text("Cell = tuple\n")
    (tmp_path / "mine" / "myTeam.py").write_text(USES_LIBRARY, "utf-8")
    assert run("new", "mine", "--editor-files") == 0
    assert list(own.parent.iterdir()) == [own]
    assert sorted(read_files(tmp_path / "mine").files) == ["myTeam.py", "typings/cells.py"]


@pytest.mark.system
def test_pyright_and_jedi_know_the_library(folder, monkeypatch):
    import jedi

    (folder / "wrong.py").write_text("import coursekit\ncoursekit.last()\n")
    command = [*pyright("index.js"), "--outputjson", "--pythonpath", sys.executable]
    variables = os.environ | {"PYTHONPATH": str(ROOT)}
    done = subprocess.run(command, cwd=folder, env=variables, capture_output=True)
    found = json.loads(done.stdout)["generalDiagnostics"]
    assert [Path(one["file"]).name for one in found] == ["wrong.py"], found

    monkeypatch.setattr(jedi.settings, "cache_directory", str(folder.parent / "cache"))
    where = {"project": jedi.Project(folder), "environment": jedi.InterpreterEnvironment()}
    script = jedi.Script("import coursekit\ncoursekit.la", path=folder / "new.py", **where)
    assert [one.name for one in script.complete()] == ["last"]
