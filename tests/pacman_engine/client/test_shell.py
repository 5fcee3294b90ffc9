"""Tests that printed commands can be pasted into the user's shell."""

from __future__ import annotations

import subprocess
import sys

import pytest

from pacman_engine.client.shell import command, python_command, quote

SHELLS = {"cmd": {"PROMPT": "$P$G"}, "powershell": {}, "git-bash": {"MSYSTEM": "MINGW64"}}


@pytest.fixture
def use_windows(monkeypatch):
    def use(shell: str) -> None:
        monkeypatch.setattr(sys, "platform", "win32")
        monkeypatch.setattr("shutil.which", lambda name: None)
        for name in ("PROMPT", "MSYSTEM"):
            monkeypatch.delenv(name, raising=False)
        for name, value in SHELLS[shell].items():
            monkeypatch.setenv(name, value)

    return use


@pytest.mark.parametrize(
    ("word", "cmd", "powershell"),
    [
        (r"..\Zoë\team.py", r"..\Zoë\team.py", r"..\Zoë\team.py"),
        ("Zoë's team", '"Zoë\'s team"', '"Zoë\'s team"'),
        ("a=1,b&c", '"a=1,b&c"', '"a=1,b&c"'),
        ("my team\\", '"my team\\\\"', '"my team\\\\"'),
        ("it's $5", '"it\'s $5"', "'it''s $5'"),
        ("", '""', '""'),
    ],
)
def test_words_are_quoted_for_the_shells_of_windows(use_windows, word, cmd, powershell):
    for shell, quoted in {"cmd": cmd, "powershell": powershell}.items():
        use_windows(shell)
        assert quote(word) == quoted


@pytest.mark.parametrize(
    ("shell", "expected"),
    [
        ("cmd", '"my env/pacman-engine" check "a b"'),
        ("powershell", '& "my env/pacman-engine" check "a b"'),
        ("git-bash", "'my env/pacman-engine' check 'a b'"),
    ],
)
def test_a_program_with_a_space_in_its_path_starts_in_each_shell(
    use_windows, monkeypatch, tmp_path, shell, expected
):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(sys, "argv", [str(tmp_path / "my env" / "pacman-engine.exe")])
    use_windows(shell)
    assert command("check", "a b") == expected


@pytest.mark.parametrize("working_directory", [".", "my env"])
@pytest.mark.parametrize("is_activated", [False, True])
def test_the_command_starts_this_installation(
    monkeypatch, tmp_path, working_directory, is_activated
):
    (script := tmp_path / "my env" / "pacman-engine").parent.mkdir()
    script.write_text('#!/bin/sh\necho "$1"\n')
    script.chmod(0o755)
    monkeypatch.chdir(tmp_path / working_directory)
    monkeypatch.setenv("PATH", str(script.parent) if is_activated else "/usr/bin")
    monkeypatch.setattr(sys, "argv", [str(script)])
    assert command().startswith("pacman-engine") == is_activated
    for line, printed in {
        command("it's $HOME"): "it's $HOME",
        python_command("-c", "import sys; print(sys.prefix)"): sys.prefix,
    }.items():
        assert subprocess.check_output(line, shell=True, text=True).strip() == printed
