"""Tests for the hint about capital letters in a path."""

from __future__ import annotations

import pytest

from pacman_engine.teams.diagnosis.hints import hint_for
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.interface import TeamFault
from tests.pacman_engine.cli.cli_runner import run
from tests.pacman_engine.teams.conftest import assert_hint
from tests.system.students.steps.teams import team

FILES = ("agents/myTeam.py", "agents/Zoë's.json", "data/weights.txt")


def hint_about(message: str) -> str:
    fault = TeamFault(FaultKind.CRASH, f"FileNotFoundError: {message}", error="FileNotFoundError")
    fault.files, fault.main = dict.fromkeys(FILES, b""), FILES[0]
    return hint_for(fault)


@pytest.mark.parametrize(
    ("path", "expected"),
    [
        ("Data\\Weights.TXT", "file-not-found Write '../data/weights.txt'"),
        ("..\\Data\\weights.txt", "file-not-found Write '../data/weights.txt'"),
        ("/home/data/Weights.txt", "file-not-found Write '../data/weights.txt'"),
        ("./DATA/", "file-not-found Write '../data'"),
        ("ZOË'S.json", 'file-not-found Write "Zoë\'s.json"'),
        ("Data\\Other.txt", "windows-path"),
        ("data\\weights.txt", "windows-path"),
        ("C:\\Data\\Weights.txt", "windows-path"),
        ("Weights.json", "file-not-found Check that the file is in your zip"),
    ],
)
def test_capitals_are_named_only_if_the_team_has_the_file(path, expected):
    assert_hint(hint_about(f"[Errno 44] No such file or directory: {path!r}"), expected)


def test_numpy_has_its_own_message():
    assert_hint(hint_about("Data/weights.txt not found."), "file-not-found capital letters")


def test_check_names_the_capitals_and_not_the_backslash(tmp_path, capsys):
    (tmp_path / "data").mkdir()
    (tmp_path / "data" / "weights.txt").write_text("1")
    (tmp_path / "myTeam.py").write_text(team(top=r'open("Data\\Weights.TXT")'), "utf-8")
    assert run("check", str(tmp_path), "--quick") == 1
    assert "Write 'data/weights.txt'" in " ".join(capsys.readouterr().out.split())
