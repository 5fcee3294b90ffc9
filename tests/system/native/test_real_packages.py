"""Tests that teams play with the real packages that the guide names, and the default limits."""

from __future__ import annotations

import json
import shutil
import sqlite3
import subprocess
import sys
from contextlib import closing

import pytest

from tests.live_site import ROOT, Site
from tests.native_packages import REAL, real_packages
from tests.system.native.trained_teams import RECIPES, train

pytestmark = [pytest.mark.system, pytest.mark.usefixtures("runtime_image")]

MOVES = "SELECT moves FROM tournaments_match"


@pytest.fixture(scope="module")
def teams(tmp_path_factory):
    folder = tmp_path_factory.mktemp("teams")
    return {name: train(name, folder, real_packages()) for name in RECIPES}


@pytest.fixture(autouse=True)
def _packages(monkeypatch):
    monkeypatch.setenv("NATIVE_PACKAGES", str(real_packages()))


def python(*arguments):
    command = [sys.executable, *map(str, arguments)]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def played(team, tmp_path):
    options = ["--sandbox", "native", "--length", "40", "--json", tmp_path / "match.json"]
    python("-m", "pacman_engine", "play", "--red", team, "--blue", "baseline", *options)
    return json.loads((tmp_path / "match.json").read_text())


@pytest.mark.parametrize("name", RECIPES)
def test_a_trained_team_plays_without_errors(teams, name, tmp_path):
    log = played(teams[name], tmp_path)["logs"]["red"]
    assert (log["fault"], log["stderr"]) == (None, "")


@pytest.mark.parametrize(
    ("line", "named"),
    [
        ("more = torch.ones(300_000_000, dtype=torch.uint8)", "512 MB"),
        ("torch.save(torch.ones(8_000_000), 'large.pt')", "16 MB"),
        ("import numpy; numpy.save('large.npy', numpy.ones(4_000_000))", "16 MB"),
        ("net.share_memory()", "processes"),
        ("net.cuda()", "GPU"),
    ],
)
def test_a_torch_team_that_reaches_a_limit_is_told_which(teams, tmp_path, line, named):
    team = shutil.copytree(teams["torch"], tmp_path / "greedy")
    with (team / "myTeam.py").open("a") as file:
        file.write(line)
    assert named in played(team, tmp_path)["logs"]["red"]["fault"]["hint"]


def test_a_torch_team_passes_the_check(teams):
    options = ["--sandbox", "native", "--quick", "--json", "-"]
    report = json.loads(python("-m", "pacman_engine", "check", teams["torch"], *options))
    assert (report["verdict"], report["warnings"]) == ("ready", [])


def test_the_run_command_plays_a_torch_team(teams, tmp_path):
    for name in ("torch", "sklearn"):
        shutil.copytree(teams[name], tmp_path / "submissions" / name)
    options = ["--out", tmp_path / "results", "--sandbox", "native", "--length", "40"]
    python("manage.py", "run", tmp_path / "submissions", *options, "--no-gifs")
    (path,) = (tmp_path / "results-private" / "data").rglob("*.sqlite3")
    with closing(sqlite3.connect(path)) as database:
        assert database.execute(MOVES).fetchall() == [(40,)] * 3


@pytest.mark.stack
def test_a_site_checks_a_torch_team_and_plays_it_in_a_native_tournament(teams, tmp_path):
    with Site(tmp_path, NATIVE_TRUSTED="1") as site:
        doctor = site.run("manage.py", "doctor")
        (line,) = [line for line in doctor.splitlines() if "agents can import" in line]
        assert all(name in line for name in ("torch", "keras", "sklearn", "scipy", "pandas"))
        seed = ("-m", "tests.seed_site")
        site.run(*seed, "people")
        site.run(*seed, "teams", "bob", "Learners", str(teams["torch"]), "eve", "Plain", "baseline")
        states = "SELECT state, native_only FROM agents_agent ORDER BY id"
        site.wait_for(lambda: all(s != "checking" for s, _ in site.rows(states)), "checked")
        assert site.rows(states) == [("ready", 1), ("ready", 0)]
        site.run(*seed, "start", "Week 1", "40", "server", "1", "native")
        state = "SELECT state FROM tournaments_tournament"
        site.wait_for(lambda: site.value(state) == "finished", "the tournament finishes")
        assert site.rows(MOVES) == [(40,)] * 3


def test_the_guide_lists_the_versions_that_are_tested():
    guide = (ROOT / "docs" / "installation.md").read_text("utf-8")
    assert [pin for pin in REAL if pin not in guide] == []
