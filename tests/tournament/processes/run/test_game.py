"""Tests for the rules and the library of a run, and for its notes about them."""

import json

import pytest

from pacman_engine.teams.upload.archive import builtin_team
from tests.pacman_engine.cli.cli_runner import run
from tests.pacman_engine.teams.engine_samples import CAPTURE, FULL_SIGHT_AGENTS
from tests.tournament.processes.run.command import Workspace
from tournament.processes.run import advice, game
from tournament.processes.run.errors import RunError
from tournament.processes.run.options import parse_options
from tournament.processes.run.submissions import read_submissions


@pytest.fixture
def files(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    return Workspace(tmp_path, tmp_path)


def options(*arguments):
    return parse_options(["teams", *arguments], "manage.py")


def test_engines_count_even_if_their_submission_is_trimmed_or_rejected(files):
    for name in ("Owls", "Foxes", "Herons"):
        files.add(name)
    for folder in ("Owls/contest", "Broken"):
        files.write(f"teams/{folder}/capture.py", CAPTURE)
        files.write(f"teams/{folder}/captureAgents.py", FULL_SIGHT_AGENTS)
    files.write("teams/Owls/tool.exe", "makes the reader drop unused files")
    files.write("teams/Broken/myTeam.py", "")
    download = read_submissions(options())
    assert len(download.skipped) == 1
    assert advice.rules_notes(download, options()) == [
        "2 of 4 submissions contain an engine with full sight. Use `--rules full-sight` to play "
        "these rules."
    ]
    assert advice.rules_notes(download, options("--rules", "Full_Sight")) == []


def test_a_built_in_baseline_with_shared_code_is_read_completely(files):
    files.add("Owls")
    download = read_submissions(options("--baselines", "marauder"))
    (baseline,) = (team for team in download.teams if team.baseline)
    assert (baseline.name, baseline.sha256) == ("marauder", builtin_team("marauder").sha256)


def test_a_library_among_the_submissions_is_no_team(files):
    files.add("Owls")
    files.add("shared")
    files.write("course/run.toml", 'library = "../teams/shared"')
    chosen = options("--config", "course/run.toml")
    download = read_submissions(chosen)
    assert ([team.name for team in download.teams], download.skipped) == (["Owls"], ())
    assert game.read_library(chosen)[0].modules == ["myTeam"]


def test_what_a_library_leaves_out_is_among_the_runs_notes(files):
    files.add("Owls")
    for name, text in (("pyproject.toml", "[project]"), ("plans.py", ""), ("tests/maps.py", "")):
        files.write(f"lib/{name}", text)
    _, chosen = game.read_library(options("--library", "lib"))
    assert "tests/" in " ".join(read_submissions(chosen).warnings)


@pytest.mark.parametrize(
    ("path", "message"), [("lib", "does not compile"), ("none", "Cannot read"), (".", "own folder")]
)
def test_a_bad_library_is_refused(files, path, message):
    files.write("lib/plans.py", "print 'old'")
    with pytest.raises(RunError, match=f"--library: .*{message}"):
        game.read_library(options("--library", path))


def test_the_game_s_lines_mention_the_usual_length_and_other_mazes_once():
    settings = {"rules": "points-for-kills", "length": 1200, "layouts": ["RANDOM5", "RANDOM6"]}
    summary, length, mazes = game.game_lines(options(), settings, None)
    assert summary.startswith("Game: points-for-kills rules")
    assert ("--length 3000" in length, "Berkeley" in mazes) == (True, True)
    assert len(game.game_lines(options("--length", "1200"), settings, None)) == 2


def test_a_changed_game_checks_and_plays_again(workspace, capsys):
    def play(*arguments, **more):
        return workspace.run("--layouts", "glowworm", "--workers", "1", *arguments, **more).stdout

    for name in ("Owls", "Foxes"):
        workspace.add(name, "greedy", "\nfrom plans import PLAN\nassert PLAN\n")
    assert "2 teams need the module plans" in play(code=2)
    workspace.write("lib/plans.py", "PLAN = 1")
    assert "Game: legacy rules" in play("--library", "lib", "--rules", "legacy")
    replay = next(path for path in workspace.out.rglob("*.json") if "evidence" in path.read_text()
                  and "moves" in json.loads(path.read_text()))  # fmt: skip
    assert run("verify", str(replay), "--replay-agents", "--archives", str(workspace.private)) == 0
    assert "legacy rules" in capsys.readouterr().out
    for text, refusal in (("PLAN = O", "Foxes needs"), ("PLAN = 0", "Foxes, Owls passed")):
        workspace.write("lib/plans.py", text)
        workspace.write("lib/colours.py", "")
        assert refusal in workspace.run("--layouts", "glowworm", "--library", "lib", code=2).stderr
    assert "--library" in workspace.run(code=2).stderr
    workspace.write("lib/plans.py", "PLAN = 2")
    assert "Changed options: --rules, --library" in play("--library", "lib")
    assert "Nothing has changed" in play("--library", "lib")
    assert (workspace.played(), len(workspace.query("SELECT id FROM agents_agent"))) == (2, 8)
