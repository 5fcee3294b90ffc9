"""Tests for the progress line that long-running commands display."""

from __future__ import annotations

import io
import sys

import pytest

from pacman_engine.cli.progress import Progress


@pytest.fixture
def terminal(capsys, monkeypatch):
    monkeypatch.setattr(type(sys.stderr), "isatty", lambda stream: True)


def test_progress_without_a_delay_is_shown_immediately(capsys, terminal):
    progress = Progress("Playing", delay=0.0)
    progress(0.0, "(starting the teams)")
    assert "Playing   0% (starting the teams)" in capsys.readouterr().err
    progress.done()
    assert capsys.readouterr().err.endswith("\r")


def test_a_short_task_is_not_shown(capsys, terminal):
    progress = Progress("Verifying", delay=60.0)
    progress(0.5)
    progress.done()
    assert capsys.readouterr().err == ""


def test_nothing_is_written_without_a_terminal(capsys):
    progress = Progress("Playing", delay=0.0)
    progress(0.5)
    progress.done()
    assert capsys.readouterr().err == ""


def test_a_log_that_is_not_a_terminal_gets_a_line_for_every_tenth():
    log = io.StringIO()
    progress = Progress("Matches", delay=0.0, bar=True, log=log)
    for number in range(101):
        progress(number / 100, f"{number} of 100")
    progress.done()
    lines = log.getvalue().splitlines()
    assert len(lines) == 11
    assert lines[-1] == f"Matches [{'#' * 24}] 100 of 100"


def test_a_log_on_a_terminal_is_redrawn_in_place_and_stays_visible():
    class Terminal(io.StringIO):
        def isatty(self) -> bool:
            return True

    log = Terminal()
    progress = Progress("Checks", delay=0.0, log=log)
    progress(0.0, "0 of 2")
    progress(0.5, "1 of 2")
    progress.done()
    assert log.getvalue().split("\r") == ["", "Checks   0% 0 of 2", "Checks  50% 1 of 2\n"]
