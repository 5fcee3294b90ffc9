"""Tests that the `run` command names the line of a timeout in the team's private logs."""

from __future__ import annotations

from tests.pacman_engine.match.timeout_teams import marked_line, team

from .test_command import all_text


def test_the_line_of_a_timeout_is_in_the_private_logs_only(workspace):
    archive = team(move=30, act="time.sleep(60)  # here")  # too late for the check
    workspace.write("teams/Sloths/myTeam.py", archive.files["myTeam.py"].decode())
    workspace.add("Owls")
    workspace.run("--length", "160")
    logs = [path.read_text("utf-8") for path in workspace.private.rglob("logs/*.txt")]
    assert any(f"chooseTarget(), line {marked_line(archive)}" in text for text in logs)
    assert b"chooseTarget" not in all_text(workspace.out)
