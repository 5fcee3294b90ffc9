"""Tests for `--rules` and `--library` without a course."""

import json
import shlex
from pathlib import Path

from tests.pacman_engine.cli.cli_runner import run

PLAY = ("play", "--red", "greedy", "--blue", "wanderer", "--sandbox", "none", "--seed", "1")


def test_unknown_rules_and_bad_libraries_are_usage_errors(tmp_path, capsys):
    (tmp_path / "util.py").write_text("")
    for option, value, message in (
        ("--rules", "classic,fog=1", "no rule option named 'fog'"),
        ("--library", str(tmp_path), "agent API"),
    ):
        assert run(*PLAY, option, value) == 2
        assert message in capsys.readouterr().err


def test_food_that_scores_when_eaten_is_never_shown_as_a_load(tmp_path, capsys):
    Path(path := tmp_path / "tiny.lay").write_text("%%%%%%%%%%\n%1...  .2%\n%3.  ...4%\n%%%%%%%%%%")
    assert run(*PLAY, "--rules", "points-for-kills", "--layout", str(path), "--watch") == 0
    printed = capsys.readouterr().out
    assert "of 1200   points-for-kills rules" in printed
    assert "enough food was eaten" in printed
    assert "carrying" not in printed


def test_check_plays_the_given_game_and_its_command_repeats_it(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    Path("plans.py").write_text(
        "def plan(state):\n    assert state.data.timeleft > 10\n    return 'Stop'"
    )
    Path("team").mkdir()
    Path("team/myTeam.py").write_text(
        "import plans, captureAgents\n"
        "class Planner(captureAgents.CaptureAgent):\n"
        "    def chooseAction(self, state): return plans.plan(state)\n"
        "def createTeam(first, second, isRed): return [Planner(first), Planner(second)]\n"
    )
    game = ("--rules", "full-sight", "--length", "120", "--library", "plans.py")
    assert run("check", "team", *game, "--sandbox", "none", "--layout", "glowworm") == 0
    line = next(one for one in capsys.readouterr().out.splitlines() if " play --red" in one)
    assert run(*shlex.split(line[line.index("play --red") :]), "--json", "again.json") == 0
    again = json.loads(Path("again.json").read_text())
    assert (again["rules"], again["end"], again["moves"] > 100) == ("full-sight", "fault", True)
