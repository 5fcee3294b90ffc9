"""Tests for replays that use another format or rules version."""

from __future__ import annotations

import json

import pytest

from pacman_engine.cli import main
from pacman_engine.match.replay import ReplayError, parse_replay, verify
from pacman_engine.render import render_gif
from pacman_engine.rules import MODERN
from tests.pacman_engine.random_games import random_replay


def test_a_newer_format_is_reported_by_name():
    with pytest.raises(ReplayError, match=r"pacman-replay/2.* reads pacman-replay/1"):
        parse_replay({"format": "pacman-replay/2", "boards": []})


def test_another_document_type_is_rejected():
    with pytest.raises(ReplayError, match="not a replay"):
        parse_replay({"format": "pacman-check/2"})


def test_a_replay_with_other_rules_can_be_viewed_but_not_verified(tmp_path, capsys):
    # The current rules forbid these moves: agents run into walls and move after the match is won.
    replay = random_replay(3, MODERN, 40) | {"rules_version": "0", "moves": "N" * 40}
    assert render_gif(replay).startswith(b"GIF89a")
    assert "rules version '0'" in verify(replay)[0]
    file = tmp_path / "old.json"
    file.write_text(json.dumps(replay))
    assert main(["verify", str(file)]) == 2
    assert "old.json: cannot be verified here" in capsys.readouterr().out
    assert main(["watch", str(file)]) == 0
    assert "using the current rules" in capsys.readouterr().out
