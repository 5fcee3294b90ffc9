"""Tests that the guide's learner gets stronger with the guide's own commands."""

from __future__ import annotations

import json
import re
import shlex
from pathlib import Path

from tests.pacman_engine.cli.cli_runner import run

RECIPES = (Path(__file__).parents[4] / "docs" / "recipes.md").read_text("utf-8")


def test_the_learner_wins_far_more_often_after_training(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (code,) = re.findall(r"```python\n(# myTeam\.py.*?)```", RECIPES, flags=re.DOTALL)
    Path("myteam").mkdir()
    Path("myteam/myTeam.py").write_text(code)
    results = []
    for command in re.findall(r"^\$ pacman-engine (play .*--games.*)$", RECIPES, re.MULTILINE):
        assert run(*shlex.split(command), "--sandbox", "none", "--json", "result.json") == 0
        results.append(json.loads(Path("result.json").read_text()))
    before, training, after = results
    assert before["seed"] == after["seed"] != training["seed"]
    assert not any(result["errors"] for result in results)
    assert after["win_rate"] - after["margin"] > before["win_rate"] + before["margin"]
