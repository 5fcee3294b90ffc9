"""Every command without a sandbox reads and writes text as the sandbox does.

An ASCII locale replaces Windows's code page. `tests/system/students` has the real one.
"""

from __future__ import annotations

import builtins
import io
import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.live_site import ROOT
from tests.pacman_engine.cli.cli_runner import run
from tests.system.students.steps.teams import TEXT_FILES, USES_TEXT_FILES, team

SHORT = "--red mine --blue wanderer --length 4"
NO_UTF8 = {"LC_ALL": "C", "PYTHONCOERCECLOCALE": "0", "PYTHONUTF8": "0"}


@pytest.fixture(autouse=True)
def _with_team(tmp_path, monkeypatch):
    """The team leaves a file outside its folder if all its assertions were true."""
    monkeypatch.chdir(tmp_path)
    Path("mine").mkdir()
    report = "if 'PASSED' in os.environ: open(os.environ['PASSED'], 'wb').close()\n"
    Path("mine/myTeam.py").write_text(team(top=USES_TEXT_FILES + report), "utf-8")
    for name, data in TEXT_FILES.items():
        Path("mine", name).write_bytes(data)


@pytest.mark.parametrize("backend", ["wasm", pytest.param("native", marks=pytest.mark.system)])
def test_an_isolated_backend_does_what_the_team_expects(capsys, backend):
    assert run("play", *SHORT.split(), "--sandbox", backend) == 0
    assert "after 4 moves" in capsys.readouterr().out


@pytest.mark.parametrize(
    "command",
    [
        f"play {SHORT}",
        f"play {SHORT} --rng shared --seed 1",
        f"play {SHORT} --games 2 --cores 1",
        "check mine --quick",
        "debug match.json mine",
        "verify match.json --replay-agents --red mine",
    ],
)
def test_a_command_without_a_sandbox_does_the_same(command, tmp_path):
    if "match.json" in command:
        assert run("play", *SHORT.split(), "--sandbox", "none", "--replay", "match.json") == 0
    done = subprocess.run(
        [sys.executable, "-m", "pacman_engine", *command.split(), "--sandbox", "none"],
        env=os.environ | NO_UTF8 | {"PYTHONPATH": str(ROOT), "PASSED": str(tmp_path / "passed")},
        capture_output=True,
        text=True,
    )
    assert (done.returncode, Path("passed").exists()) == (0, True), done.stdout + done.stderr


def test_the_process_gets_its_own_functions_back():
    before = builtins.open, io.open, io.TextIOWrapper
    assert run("play", *SHORT.split(), "--sandbox", "none") == 0
    assert (builtins.open, io.open, io.TextIOWrapper) == before
