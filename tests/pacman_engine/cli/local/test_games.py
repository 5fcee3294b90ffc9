"""Tests for `play --games`."""

from __future__ import annotations

import json
import linecache
import os
import random
import shlex
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from pacman_engine.cli.local import games
from pacman_engine.cli.local.games_tally import Tally
from pacman_engine.cli.local.match_player import Played
from pacman_engine.teams.backends import OPT_IN_VARIABLE
from pacman_engine.trials.comparison import Plan, Result
from tests.pacman_engine.cli.cli_runner import run
from tests.timeouts import LONG_TIMEOUT

TEAM = """
import os, random, sys
from captureAgents import CaptureAgent
def createTeam(first, second, isRed, **options):
    global OPTIONS
    OPTIONS = options
    return [Mine(first), Mine(second)]
class Mine(CaptureAgent):
    def chooseAction(self, state):
        return "Stop"
    def count(self):
        if self.index < 2:
            with open("count.txt", "a") as file:
                file.write("r" if self.red else "b")
    def final(self, state):
        {final}
"""
COUNTS = "self.count()"
SHORT = ("--length", "8", "--sandbox", "none")


@pytest.fixture(autouse=True)
def _own_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.fixture
def no_pool(monkeypatch):
    """Play in the test's process, because starting another one costs more than the matches."""

    def play(requests, player, cores):
        yield from map(player.play, requests)

    monkeypatch.setattr(games, "play_in_parallel", play)


def make_team(final="pass", source=TEAM):
    Path("mine").mkdir()
    Path("mine/myTeam.py").write_text(source.replace("{final}", final))


def result_of(*arguments):
    assert run("play", *arguments, "--json", "result.json") == 0
    return json.loads(Path("result.json").read_text())


def repeat(match):
    words = shlex.split(match["command"])
    return result_of(*words[words.index("play") + 1 :])


def tally_of(scores, *, trains=False):
    tally, plan = Tally(["one"], ["here"], len(scores), trains=trains), Plan(1, 1, "")
    for number, score in enumerate(scores):
        tally.add(plan[number], Played(Result(score, False, ""), (None, None), ({}, {})))
    return tally


def test_the_totals_count_only_wins_towards_the_win_rate():
    found = tally_of([3, -1, 0, 2] * 25).document()
    assert [found[key] for key in ("wins", "draws", "losses")] == [50, 25, 25]
    assert (found["win_rate"], found["mean_score"]) == (0.5, 1.0)
    assert found["margin"] == pytest.approx(0.096, abs=0.001)
    assert (found["sides"]["red"]["draws"], found["sides"]["blue"]["losses"]) == (25, 25)
    assert tally_of([1] * 10).total.margin == pytest.approx(1 - 0.722, abs=0.001)


@pytest.mark.parametrize(
    ("scores", "trend"),
    [
        ([-1] * 40 + [1] * 40, "rose"),
        ([1] * 40 + [-1] * 40, "fell"),
        ([1, -1] * 39 + [1, 1], "unclear"),
        ([-1] * 2 + [1] * 2, "unclear"),
    ],
)
def test_a_trend_is_reported_only_beyond_the_margins(scores, trend):
    assert tally_of(scores, trains=True).trend == trend


@pytest.mark.usefixtures("no_pool")
def test_the_costliest_pattern_is_printed_with_its_tip(capsys):
    teams = ("--red", "sentinels", "--blue", "marauder", "--sandbox", "none", "--layout", "meadow")
    pattern = result_of(*teams, "--games", "2", "--seed", "1")["main_pattern"]
    assert pattern["text"] in (output := capsys.readouterr().out)
    assert pattern["tip"] in output
    repeat(pattern)
    assert f"{pattern['text']}\n{pattern['tip']}" in capsys.readouterr().out


@pytest.mark.usefixtures("no_pool")
def test_the_matches_are_spread_and_the_printed_commands_repeat_them(capsys):
    make_team("assert self.red or not OPTIONS['fussy']")
    found = result_of(
        *("--red", "mine", "--red-opts", "fussy", "--blue", "greedy,homebound", "--blue", "greedy"),
        *("--layout", "RANDOM", "--layout", "meadow", "--games", "4", "--seed", "1"),
        *("--length", "200", "--sandbox", "none", "--rules", "classic"),
    )
    for rows in (found["opponents"], found["layouts"], found["sides"].values()):
        assert [row["games"] for row in rows] == [2, 2]
    assert [found["sides"][side]["errors"] for side in ("red", "blue")] == [0, 2]
    output = capsys.readouterr().out
    assert found["first_forfeit"]["command"] in output
    assert found["worst_loss"]["command"] in output
    assert found["first_forfeit"]["number"] == 2
    assert [fault["team"] for fault in repeat(found["first_forfeit"])["faults"]] == ["blue"]
    assert repeat(found["worst_loss"])["score"] == found["worst_loss"]["score"] < 0


@pytest.mark.usefixtures("no_pool")
def test_files_are_discarded_without_keep_files_even_without_a_sandbox(capsys):
    make_team(f"assert self.index > 1 or not os.path.exists('count.txt'); {COUNTS}")
    assert result_of("--red", "mine", "--blue", "greedy", "--games", "3", *SHORT)["errors"] == 0
    assert os.listdir("mine") == ["myTeam.py"]
    assert capsys.readouterr().err.count("count.txt") == 1


@pytest.mark.usefixtures("no_pool")
def test_a_team_that_trains_against_itself_keeps_one_set_of_files():
    make_team(COUNTS)
    result_of("--red", "mine", "--blue", "mine/myTeam.py", "--games", "3", "--keep-files", *SHORT)
    assert Path("mine/count.txt").read_text() == "rbr"


@pytest.mark.parametrize("sandbox", ["none", "process", "wasm"])
def test_each_training_match_has_the_files_of_the_previous_one(sandbox, monkeypatch, capsys):
    monkeypatch.setenv(OPT_IN_VARIABLE, "1")
    make_team(COUNTS)
    arguments = ("--games", "3", "--keep-files", "--length", "8", "--sandbox", sandbox)
    found = result_of("--red", "mine", "--blue", "greedy", *arguments)
    assert Path("mine/count.txt").read_text() == "rbr"
    assert sum(stage["games"] for stage in found["stages"]) == 3
    assert capsys.readouterr().err.count("count.txt") == 1


def test_the_number_of_cores_does_not_change_the_result(monkeypatch):
    monkeypatch.delenv("PYTHONHASHSEED", raising=False)
    make_team("raise ValueError(hash('a set of strings is ordered by this'), random.random())")
    arguments = ("--red", "greedy", "--blue", "baseline,mine", "--layout", "RANDOM", "--seed", "7")
    arguments += ("--games", "6", "--length", "300", "--sandbox", "none")
    one, three = (result_of(*arguments, "--cores", cores) for cores in "13")
    assert one == three
    assert one["first_opponent_forfeit"]


def test_ctrl_c_reports_the_finished_matches_and_keeps_their_files(tmp_path, request):
    hangs = "print('hanging', file=sys.__stdout__, flush=True) or sum(iter(int, 1))"
    make_team(f"({hangs}) if os.path.exists('count.txt') and self.index < 2 else {COUNTS}")
    (tmp_path / "temporary").mkdir()
    command = [sys.executable, "-m", "pacman_engine", "play", "--red", str(tmp_path / "mine")]
    command += ["--blue", "greedy", "--games", "9", "--keep-files", "--json", "-", *SHORT]
    with subprocess.Popen(
        command,
        cwd=request.config.rootpath,
        env={**os.environ, "TMPDIR": str(tmp_path / "temporary")},
        stdout=subprocess.PIPE,
        text=True,
    ) as playing:
        try:
            assert playing.stdout.readline() == "hanging\n"
            playing.send_signal(signal.SIGINT)
            found = json.loads(playing.communicate(timeout=LONG_TIMEOUT)[0])
        finally:
            playing.kill()
    assert (playing.returncode, found["games"], found["complete"]) == (130, 1, False)
    assert Path("mine/count.txt").read_text() == "r"
    assert os.listdir("temporary") == []


@pytest.mark.parametrize(
    ("arguments", "named"),
    [
        *((f"--games 4 {flag}", flag) for flag in ("--watch", "--view", "--logs", "--keep-files")),
        ("--games 4 --replay a.json", "--replay"),
        ("--games 4 --gif a.gif", "--gif"),
        ("--games 4 --rng shared", "--rng"),
        ("--games 4 --keep-files --cores 2", "--cores"),
        ("--games 4 --red wanderer", "--red"),
        ("--games 4 --blue wanderer --blue-name x", "--blue-name"),
        ("--games 4 --layout ,", "--layout"),
        ("--games 3 --blue wanderer", "--games"),
        ("--games 0", "--games"),
        ("--cores 2", "--games"),
        ("--blue greedy,wanderer", "--games"),
        ("--layout meadow,citadel", "--games"),
    ],
)
def test_options_that_do_not_fit_are_rejected(capsys, arguments, named):
    assert run("play", "--red", "greedy", "--blue", "baseline", *SHORT, *arguments.split()) == 2
    assert named in capsys.readouterr().err


@pytest.mark.usefixtures("no_pool")
def test_matches_without_a_sandbox_leave_nothing_in_the_process():
    make_team("1 / 0")
    before = {*sys.path_importer_cache, *linecache.cache}
    state = random.getstate()
    result_of("--red", "mine", "--blue", "greedy", "--games", "2", "--seed", "1", *SHORT)
    assert random.getstate() == state
    added = {*sys.path_importer_cache, *linecache.cache} - before
    assert [path for path in added if "pacman-team-" in path] == []


def test_a_single_match_uses_the_last_of_a_repeated_option_and_says_so(capsys):
    found = result_of("--red", "greedy", "--blue", "baseline", "--blue", "wanderer", *SHORT)
    assert found["blue"] == "wanderer"
    assert "--games" in capsys.readouterr().err
