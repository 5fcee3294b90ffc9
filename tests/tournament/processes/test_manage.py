"""Tests that `manage.py` reports a broken environment with a short message, not a traceback."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest
from django.db import OperationalError

from tournament.__main__ import main

MANAGE = Path(__file__).parents[3] / "manage.py"


def manage(tmp_path: Path, *arguments: str, **environment: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [sys.executable, str(MANAGE), *arguments],
        env={**os.environ, "VAR_DIR": str(tmp_path / "var"), **environment},
        capture_output=True,
        text=True,
        stdin=subprocess.DEVNULL,
    )


@pytest.mark.parametrize("command", ["check", "up", "web", "master", "worker", "demo", "doctor"])
@pytest.mark.parametrize(
    ("name", "value", "sentence"),
    [
        ("SECRET_KEY", "short", "SECRET_KEY must be at least 32"),
        ("DATABASE_URL", "nonsense://x", "DATABASE_URL must look like"),
    ],
)
def test_an_invalid_setting_stops_every_command_with_a_message(
    tmp_path, command, name, value, sentence
):
    done = manage(tmp_path, command, **{name: value})
    assert done.returncode == 2
    assert done.stderr.startswith(f"manage.py: {sentence}")
    assert "Traceback" not in done.stderr


@pytest.mark.system
@pytest.mark.parametrize("command", ["migrate", "master --until-idle", "make_instructor ada"])
def test_an_unreachable_database_is_reported(tmp_path, command):
    """A master without that option waits for the database."""
    url = f"mysql://somebody@localhost/contest?unix_socket={tmp_path}/none"
    done = manage(tmp_path, *command.split(), DATABASE_URL=url)
    assert done.returncode == 2
    assert "Database error: Can't connect" in done.stderr
    assert "DATABASE_URL" in done.stderr
    assert "password" not in done.stderr
    assert "Traceback" not in done.stderr


def test_the_traceback_option_shows_the_traceback(tmp_path):
    done = manage(tmp_path, "check", "--traceback", SECRET_KEY="short")
    assert done.returncode == 1
    assert "Traceback" in done.stderr


@pytest.mark.parametrize(
    ("reason", "words"),
    [
        ("database is locked", "has locked the database"),
        ("attempt to write a readonly database", "can write"),
        ("TLS/SSL error: self-signed certificate in certificate chain", "ssl-ca=.*ssl_mode="),
    ],
)
def test_a_database_error_is_explained_according_to_its_cause(reason, words, monkeypatch, capsys):
    def refused(arguments):
        raise OperationalError(reason)

    monkeypatch.setattr("django.core.management.execute_from_command_line", refused)
    with pytest.raises(SystemExit):
        main()
    stderr = capsys.readouterr().err
    assert re.search(words, stderr)
    assert "password" not in stderr


@pytest.mark.parametrize("system", ["win32", "darwin"])
@pytest.mark.parametrize("command", ["run", "up"])
def test_another_system_gets_one_sentence_with_a_way_round(system, command, monkeypatch, capsys):
    monkeypatch.setattr(sys, "platform", system)
    monkeypatch.setattr(sys, "argv", ["pacman-tournament", command])
    with pytest.raises(SystemExit, match="2"):
        main()
    assert re.fullmatch(r"[^.]*Linux[^.]*WSL[^.]*Docker[^.]*\.\n", capsys.readouterr().err)
