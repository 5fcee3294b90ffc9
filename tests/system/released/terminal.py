"""Checks of the files on a student's computer: folders from `new`, and a saved game."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from tests.live_site import ROOT
from tests.system.released.comparison import difference

_OFFLINE = """
import runpy, socket, sys
from unittest import mock
with mock.patch.object(socket.socket, "connect", side_effect=ConnectionRefusedError):
    runpy.run_module(sys.argv.pop(1), run_name="__main__", alter_sys=True)
"""
"""Runs a module like `python -m`. A saved login names port 8000, which may be another program's."""
_STUDENT_TEST = """
import myTeam
from pacman_engine.match.testing import first_turn

agent, state = first_turn(myTeam, index=1, layout="glowworm", rules="full-sight")
assert state.getAgentPosition(0)
assert agent.chooseAction(state) in state.getLegalActions(1)

agent, state = first_turn(myTeam)
assert agent.chooseAction(state) in state.getLegalActions(agent.index)
"""


def team_folder(team: Path, login: Path, submitted: dict[str, Any]) -> Iterator[str]:
    """Check that the editor files work, are not submitted, and are never replaced."""
    before = {path: path.read_bytes() for path in team.rglob("*") if path.is_file()}
    found = _offline(team, login, "pacman_engine", "submit", ".", "--dry-run", "--json")
    yield from difference("the submission", json.loads(found), submitted)

    (team / "test_team.py").write_text(_STUDENT_TEST, "utf-8")
    _offline(team, login, "test_team")
    [launch] = json.loads(before[team / ".vscode" / "launch.json"])["configurations"]
    _offline(team, login, launch["module"], *launch["args"], "--length", "20")

    _offline(team, login, "pacman_engine", "new", ".", "--editor-files")
    yield from (f"{path} was replaced" for path, old in before.items() if path.read_bytes() != old)


def offline_match(folder: Path, login: Path) -> dict[str, Any]:
    """Return the replay of two teams that need the login's rules, layout and library."""
    teams = "--red", "course/teams/eins", "--blue", "course/teams/drei"
    options = "--layout", "wiese", "--seed", "1", "--sandbox", "none", "--replay", "offline.json"
    _offline(folder, login, "pacman_engine", "play", *teams, *options)
    return dict(json.loads((folder / "offline.json").read_text("utf-8")))


def trained_match(folder: Path, team: str) -> dict[str, Any]:
    """Return the replay of a team that loads a pickle of the release."""
    teams = "--red", team, "--blue", "baseline", "--layout", "glowworm", "--length", "8"
    options = "--sandbox", "none", "--replay", "trained.json"
    _offline(folder, folder / "no-login", "pacman_engine", "play", *teams, *options)
    return dict(json.loads((folder / "trained.json").read_text("utf-8")))


def _offline(cwd: Path, login: Path, module: str, *arguments: str) -> str:
    environment = {name: one for name, one in os.environ.items() if not name.startswith("PACMAN_")}
    done = subprocess.run(
        [sys.executable, "-c", _OFFLINE, module, *arguments],
        cwd=cwd,
        env=environment | {"PYTHONPATH": str(ROOT), "PACMAN_CONFIG_DIR": str(login)},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout
