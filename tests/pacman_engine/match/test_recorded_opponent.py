"""Tests for playing a team against an opponent's recorded moves, and for the `debug` command."""

from __future__ import annotations

import json
import random
import subprocess
import sys

import pytest

from pacman_engine.agents import good_team_names
from pacman_engine.layout import layout_names, load_layout
from pacman_engine.match.game import Game
from pacman_engine.match.recorded_opponent import RecordedMatch, error_status, find_divergence
from pacman_engine.match.referee import Contestant, play_match
from pacman_engine.match.replay import verify
from pacman_engine.runtime import current_image
from pacman_engine.runtime.versions import version_of
from pacman_engine.teams.backends import opener
from pacman_engine.teams.faults import Side
from pacman_engine.teams.limits import TimeLimits
from pacman_engine.teams.upload.archive import TeamArchive, builtin_team
from pacman_engine.trials.practice import practise_against_recording
from pacman_engine.trials.standalone_match import spec_of
from tests.live_site import ROOT
from tests.pacman_engine.cli.cli_runner import run

SOURCE = """\
import random
from captureAgents import CaptureAgent
{top}
def createTeam(first, second, isRed):
    return [Mine(first), Mine(second)]
class Mine(CaptureAgent):
    def registerInitialState(self, state):
        CaptureAgent.registerInitialState(self, state)
        {start}
    def chooseAction(self, state):
        noise = sum(state.getAgentDistances())
        moves = [one for one in state.getLegalActions(self.index) if one != "Stop"]
        action = moves[(noise + random.randrange(3)) % len(moves)]
        if state.data.timeleft <= 20:
            {late}
        return action
    def final(self, state):
        {final}
"""
FAULTS = {
    "load": {"top": "import nothing; nothing.x"},
    "start": {"start": "1 / 0"},
    "crash": {"late": "1 / 0"},
    "illegal": {"late": "return 'Up'"},
    "final": {"final": "1 / 0"},
}


def team(**changes):
    """Return a team whose moves depend on the noise and on its random numbers."""
    parts = {"top": "", "start": "pass", "late": "pass", "final": "pass", **changes}
    return TeamArchive({"myTeam.py": SOURCE.format(**parts).encode()}, "myTeam.py")


def record(red, blue, *, backend="none", seed="1", layout="glowworm", length=40, limits=None):
    image = current_image() if backend == "wasm" else None
    match = {"board": layout, "layout": load_layout(layout).text, "seed": seed}
    teams = (Contestant("Team", opener(backend, one, image), {}) for one in (red, blue))
    return play_match(spec_of(match, image, Game(length=length)), *teams, limits=limits).replay


def repeat(replay, side, code, backend="none"):
    image = current_image() if backend == "wasm" else None
    own, substitute = (opener(backend, one, image) for one in (code, builtin_team("baseline")))
    match = RecordedMatch(replay, side, own, substitute, version_of(image))
    return play_match(match.spec, match.red, match.blue, limits=match.limits).replay


@pytest.mark.parametrize("number", range(50))
def test_unchanged_code_repeats_every_move_of_a_recorded_match(number):
    rng = random.Random(number)
    teams = [builtin_team(rng.choice([*good_team_names(), "crasher", "rulebreaker"])) for _ in Side]
    layout, index = rng.choice(layout_names()), number % 2
    replay = record(*teams, backend="wasm", seed=str(number), layout=layout, length=1200)
    played = repeat(replay, list(Side)[index], teams[index], "wasm")
    assert (played["moves"], played["digest"]) == (replay["moves"], replay["digest"])


@pytest.mark.parametrize("side", Side)
@pytest.mark.parametrize("kind", FAULTS)
def test_a_forfeit_by_either_team_is_repeated(kind, side):
    teams = {Side.RED: team(**FAULTS[kind]), Side.BLUE: team()}
    replay = record(*teams.values())
    assert [fault["kind"] for fault in replay["faults"]] == [kind]
    played = repeat(replay, side, teams[side])
    assert played["digest"] == replay["digest"]
    assert find_divergence(replay, played, side) is None
    assert error_status(replay, played, side) == ("repeated" if side is Side.RED else "none")


def test_a_match_in_which_neither_team_loads_is_repeated():
    broken = team(**FAULTS["load"])
    replay = record(broken, broken)
    assert repeat(replay, Side.BLUE, broken)["digest"] == replay["digest"]


def test_a_baseline_takes_over_after_the_first_different_move():
    replay = record(team(), team(late="return 'Stop'"))
    played = repeat(replay, Side.RED, team(late="return 'Stop'"))
    move, agent, _ = find_divergence(replay, played, Side.RED)
    assert move in (20, 21)
    assert agent in (0, 2)
    assert played["moves"][:move] == replay["moves"][:move]
    assert set(replay["moves"][move + 1 :: 2]) == {"-"} != set(played["moves"][move + 1 :: 2])
    assert (len(played["moves"]), verify(played)) == (40, [])


@pytest.mark.parametrize("kind", FAULTS)
def test_fixed_code_plays_to_the_end(kind):
    replay = record(team(), team(**FAULTS[kind]))
    played = repeat(replay, Side.BLUE, team())
    assert (played["faults"], len(played["moves"])) == ([], 40)
    assert find_divergence(replay, played, Side.BLUE).move == replay["faults"][0]["move"]
    assert error_status(replay, played, Side.BLUE) == "gone"


def test_a_new_error_is_a_divergence():
    replay = record(team(), team())
    played = repeat(replay, Side.RED, team(**FAULTS["crash"]))
    assert find_divergence(replay, played, Side.RED).move == played["faults"][0]["move"]
    assert error_status(replay, played, Side.RED) == "new"


def test_a_timeout_is_repeated_with_the_recorded_limits():
    slow, limits = team(late="sum(range(10**6))"), TimeLimits(move=0.01, warning=0.01)
    replay = record(slow, team(), backend="wasm", limits=limits)
    assert replay["faults"][0]["kind"] == "move_time"
    replay["evidence"] = {"limits": limits.document(), "options": [{}, {}]}
    baseline = builtin_team("baseline")
    found = practise_against_recording(replay, Side.RED, slow, baseline, current_image(), id)
    assert (found["replay"]["digest"], found["divergence"]) == (replay["digest"], None)
    assert found["fault"]["kind"] == "move_time"


@pytest.fixture
def lost_match(tmp_path, monkeypatch):
    """Record `match.json`, which the team in `mine` loses by a crash."""
    monkeypatch.chdir(tmp_path)
    team(late="print('here'); 1 / 0").extract(tmp_path / "mine")
    options = ["--layout", "glowworm", "--length", "40", "--seed", "1", "--replay", "match.json"]
    assert run("play", "--red", "wanderer", "--blue", "mine", *options) == 0
    return json.loads((tmp_path / "match.json").read_text())


@pytest.mark.parametrize("sandbox", ["wasm", "none"])
def test_the_command_reproduces_the_crash(lost_match, sandbox, tmp_path, capsys):
    capsys.readouterr()
    assert run("debug", "match.json", "mine", "--sandbox", sandbox, "--save", "again.json") == 0
    output = capsys.readouterr().out
    assert all(text in output for text in ("here", "ZeroDivisionError", "line 15"))
    assert json.loads((tmp_path / "again.json").read_text())["digest"] == lost_match["digest"]


def test_the_command_says_first_whether_the_error_is_gone(lost_match, tmp_path, capsys):
    verdicts = set()
    for status, changes in (
        ("repeated", {"top": "\n\n", "late": "1 / 0"}),
        ("changed", {"late": "typo"}),
        ("changed", {"start": "1 / 0"}),
        ("gone", {}),
        ("not_reached", {"start": "self.chooseAction = lambda state: 'Stop'"}),
    ):
        folder = tmp_path / f"edit{len(verdicts)}"
        team(**changes).extract(folder)
        command = ("debug", "match.json", folder.name, "--sandbox", "none")
        capsys.readouterr()
        assert run(*command, "--json") == 0
        document = json.loads(capsys.readouterr().out)
        assert (document["error_status"], run(*command)) == (status, 0)
        output = capsys.readouterr().out
        assert output.startswith(document["summary"])
        assert lost_match["red"] not in output
        verdicts.add(document["summary"])
    assert len(verdicts) == 5


def test_the_command_stops_at_a_breakpoint_without_a_sandbox(lost_match, tmp_path, monkeypatch):
    monkeypatch.delenv("PYTHONBREAKPOINT", raising=False)
    monkeypatch.setenv("PYTHONPATH", str(ROOT))
    team(late="breakpoint(); 1 / 0").extract(tmp_path / "changed")
    command = ["-m", "pacman_engine", "debug", "match.json", "changed", "--sandbox", "none"]
    typed = "p 'left', state.data.timeleft\ncontinue\n"
    ended = subprocess.run([sys.executable, *command], input=typed, capture_output=True, text=True)
    assert f"('left', {40 - len(lost_match['moves'])})" in ended.stdout, ended.stderr


def test_the_command_asks_for_the_side_if_it_cannot_tell(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "match.json").write_text(json.dumps(record(team(), team())))
    assert run("debug", "match.json", "greedy", "--sandbox", "none") == 2
    assert "--side" in capsys.readouterr().err
