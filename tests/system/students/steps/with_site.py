"""A student's work in a course with its own rules and a library, which `test_journey` serves."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from .teams import COURSE_TEAM
from .terminal import ENGINE, engine, paste, result_of, run, save

GUIDE = (Path(__file__).parents[4] / "docs" / "getting-started.md").read_text("utf-8")
(GUIDE_TEST,) = re.findall(r"```python\n(# test_myTeam.py.*?)```", GUIDE, flags=re.DOTALL)
FIXED = COURSE_TEAM.replace('raise ValueError("fix me")', "pass")
TEAM = "my tëam"
STORED_IMAGES = "import pacman_engine.runtime as r; print([*r.images_folder().glob('*.wasm')])"


@pytest.fixture(scope="module", autouse=True)
def _logged_in():
    """Log in without a runtime image, so that the site's is downloaded."""
    assert run(sys.executable, "-c", STORED_IMAGES).strip() == "[]"
    engine("login", os.environ["COURSE_URL"], typed=f"{os.environ['COURSE_TOKEN']}\n")
    yield
    engine("logout")
    engine("status", code=2)


@pytest.fixture(autouse=True)
def _with_team(_logged_in, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    engine("new", TEAM)
    save(f"{TEAM}/myTeam.py", FIXED)


def test_login_ends_if_its_input_is_the_null_device():
    login = [ENGINE, "login", os.environ["COURSE_URL"]]
    done = subprocess.run(login, stdin=subprocess.DEVNULL, capture_output=True, timeout=180)
    assert (done.returncode, b"No token was given" in done.stderr) == (2, True), done.stderr


def test_local_matches_play_the_courses_game():
    played = result_of("play", "--red", TEAM, "--blue", "baseline")
    assert (played["rules"], played["length"], played["faults"]) == ("full-sight", 120, [])
    assert result_of("check", TEAM, "--quick")["verdict"] == "ready"
    series = result_of("play", "--red", TEAM, "--blue", "wanderer", "--games", 2)
    assert (series["complete"], series["first_forfeit"]) == (True, None)
    assert result_of("compare", TEAM, "baseline", "--matches", 4)["matches"] == 4


def test_the_sites_match_has_the_same_moves_fuel_and_stack_depth_here():
    match = result_of("matches")["items"][0]
    side = "red" if match["red"]["team"]["name"] == "Night Owls" else "blue"
    save("played/myTeam.py", COURSE_TEAM)
    assert "re-running" in engine("verify", match["id"], "--replay-agents", f"--{side}", "played")
    for folder, status in (("played", "repeated"), (TEAM, "gone")):
        printed = engine("debug", match["id"], folder, "--json")
        assert json.loads(printed[printed.index("{") :])["error_status"] == status


def test_a_rejected_team_is_fixed_and_submitted():
    save(f"{TEAM}/myTeam.py", FIXED.replace("coursekit.last", "coursekit.lost"))
    rejected = engine("submit", TEAM, "--quick", code=1)
    save(f"{TEAM}/myTeam.py", FIXED)
    paste(f"{re.search('Debug: (.*)', rejected)[1]} --quick")

    with open(f"{TEAM}/myTeam.py", "r+b"):  # still open in the editor
        submitted = result_of("submit", TEAM, "--quick", "--note", "Zoë → 👻")["submission"]
    assert (submitted["status"], submitted["note"]) == ("accepted", "Zoë → 👻")
    assert list(result_of("submit", TEAM, "--dry-run")["files"]) == ["myTeam.py"]
    assert result_of("status")["active_submission"]["id"] == submitted["id"]
    assert "expires" not in engine("status")


def test_pytest_and_the_editors_command_use_the_course(monkeypatch):
    monkeypatch.chdir(TEAM)
    save("queue.py", "class Fifo(list):\n    pass\n")
    # Outside the sandbox, the stack can overflow before it reaches such a limit.
    save("myTeam.py", FIXED.replace("1_000_000", "200"))
    save("test_myTeam.py", GUIDE_TEST)
    assert "1 passed" in run(sys.executable, "-m", "pytest")

    (launch,) = json.loads(Path(".vscode/launch.json").read_bytes())["configurations"]
    assert "after 120 moves" in run(sys.executable, "-m", launch["module"], *launch["args"])
