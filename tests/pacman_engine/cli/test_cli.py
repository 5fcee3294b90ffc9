"""Tests for the engine's command line: output, written files, exit codes and bad input."""

from __future__ import annotations

import json
import os
import re
import signal
import subprocess
import sys
from importlib.util import find_spec

import pytest

from pacman_engine.agents import team_path
from pacman_engine.cli.local.play import find_layout
from pacman_engine.match.replay import parse_replay, verify
from tests.pacman_engine.cli.cli_runner import run
from tests.timeouts import LONG_TIMEOUT

SMALL = "%%%%%%%%%%\n%3 .  . 4%\n%  .  .  %\n%1 .  . 2%\n%%%%%%%%%%\n"
BOTH = ["--red", "greedy", "--blue", "greedy"]
SHORT = ["--layout", "glowworm", "--length", "60", "--seed", "abc", "--sandbox", "none"]


@pytest.fixture(autouse=True)
def _allowed(monkeypatch, tmp_path):
    monkeypatch.setenv("ALLOW_LIGHT_ISOLATION", "1")
    monkeypatch.chdir(tmp_path)


def run_rejected(capsys, *arguments):
    """Assert that a command exits with code 2 and no traceback, and return its stderr."""
    assert run(*arguments) == 2
    error = capsys.readouterr().err
    assert error.strip()
    assert "Traceback" not in error
    return error


def test_play_prints_the_result(capsys):
    assert run("play", "--red", "wanderer", "--blue", "baseline", *SHORT) == 0
    out = capsys.readouterr().out
    assert "wanderer (red) vs baseline (blue) on glowworm" in out
    assert "60 moves" in out


def test_a_flawed_custom_layout_is_accepted_with_a_note(capsys, tmp_path):
    (tmp_path / "own.lay").write_text(SMALL.replace("%1 .", "%1  "), "utf-8-sig")
    assert find_layout("own.lay").total_food == 5
    assert "Note: The two halves are not symmetric: line 4, column 4" in capsys.readouterr().err


def test_the_process_backend_gives_the_same_digest(tmp_path):
    for sandbox in ("none", "process"):
        arguments = [*SHORT[:-1], sandbox]
        assert run("play", "--red", "wanderer", "--blue", "greedy", *arguments,
                   "--json", f"{sandbox}.json") == 0  # fmt: skip
    none, process = (json.loads((tmp_path / f"{n}.json").read_text()) for n in ("none", "process"))
    assert none["digest"] == process["digest"]
    assert none["evidence_digest"] != process["evidence_digest"]


LEARNER = """
import os
from pathlib import Path
from captureAgents import CaptureAgent
def createTeam(first, second, isRed): return [Learner(first), Learner(second)]
class Learner(CaptureAgent):
    def registerInitialState(self, state):
        print("known:", *(path.read_text() for path in Path().glob("learnt/*")))
    def chooseAction(self, state): return "Stop"
    def final(self, state):
        os.makedirs("learnt", exist_ok=True)
        with open("learnt/games.txt", "a") as file: file.write("I")
"""


@pytest.mark.parametrize("team", ["mine", "mine/myTeam.py"])
def test_files_written_by_a_team_can_be_kept_locally(capsys, tmp_path, team):
    (tmp_path / "mine").mkdir()
    (tmp_path / "mine/myTeam.py").write_text(LEARNER)
    arguments = ["--red", team, "--blue", "wanderer", *SHORT[:-1]]
    assert run("play", *arguments, "process") == 0
    assert re.search(r"wrote learnt/games\.txt.*--keep-files", capsys.readouterr().err)
    assert run("play", *arguments, "none") == 0
    assert run("play", *arguments, "process", "--keep-files", "--logs") == 0
    assert "known: II" in capsys.readouterr().out
    assert (tmp_path / "mine/learnt/games.txt").read_text() == "IIII"
    assert sorted(path.name for path in (tmp_path / "mine").iterdir()) == ["learnt", "myTeam.py"]


@pytest.mark.parametrize("option", ["--json", "--replay", "--gif"])
def test_an_output_never_overwrites_code(capsys, tmp_path, option):
    (tmp_path / "myTeam.py").write_text(LEARNER)
    assert "overwrite" in run_rejected(capsys, "play", *BOTH, *SHORT, option, "myTeam.py")
    assert (tmp_path / "myTeam.py").read_text() == LEARNER


def test_keep_files_requires_a_team_folder(capsys):
    assert "unpack it" in run_rejected(capsys, "play", *BOTH, *SHORT, "--keep-files")


def test_json_output_has_the_keys_that_scripts_rely_on(capsys):
    assert run("play", "--red", "wanderer", "--blue", "crasher", *SHORT, "--json", "-") == 0
    result = json.loads(capsys.readouterr().out)
    wanted = {"score", "winner", "moves", "end", "faults", "digest", "evidence_digest",
              "actions_md5", "fuel", "backend", "image", "wasmtime"}  # fmt: skip
    assert wanted <= set(result)


def test_play_writes_a_gif_and_a_replay_that_verifies(capsys, tmp_path):
    files = ["--replay", "r.json", "--gif", "g.gif"]
    assert run("play", "--red", "greedy", "--blue", "baseline", *SHORT, *files) == 0
    replay = parse_replay((tmp_path / "r.json").read_bytes())
    assert verify(replay) == []
    assert (tmp_path / "g.gif").read_bytes().startswith(b"GIF89a")
    assert run("verify", "r.json") == 0
    assert ": verified," in capsys.readouterr().out
    assert run("gif", "r.json", "again.gif") == 0
    assert (tmp_path / "again.gif").read_bytes() == (tmp_path / "g.gif").read_bytes()


def test_a_forged_replay_fails_verification(capsys, tmp_path):
    run("play", "--red", "greedy", "--blue", "baseline", *SHORT, "--replay", "r.json")
    replay = json.loads((tmp_path / "r.json").read_text())
    replay["score"] += 1
    (tmp_path / "forged.json").write_text(json.dumps(replay))
    assert run("verify", "r.json", "forged.json") == 1
    assert "forged.json: verification failed" in capsys.readouterr().out


def test_a_layout_can_be_a_file(capsys, tmp_path):
    (tmp_path / "mine.lay").write_text(SMALL)
    assert run("play", "--red", "greedy", "--blue", "greedy", "--sandbox", "none", "--layout",
               "mine.lay", "--length", "20") == 0  # fmt: skip
    assert "on mine" in capsys.readouterr().out


@pytest.mark.parametrize("name", ["RANDOM", "RANDOM7"])
def test_a_layout_can_be_a_maze(capsys, name):
    assert run("play", "--red", "greedy", "--blue", "greedy", "--sandbox", "none", "--layout",
               name, "--length", "20") == 0  # fmt: skip
    assert "on RANDOM" in capsys.readouterr().out


def test_options_reach_create_team(capsys, tmp_path):
    (tmp_path / "myTeam.py").write_text(
        "from captureAgents import RandomAgent\n"
        "def createTeam(a, b, isRed, **options):\n"
        "    assert options == {'x': 1, 'y': 'z'}, options\n"
        "    import baselineTeam\n"
        "    return baselineTeam.createTeam(a, b, isRed)\n"
    )
    arguments = ["play", "--red", "myTeam.py", "--blue", "greedy", *SHORT, "--json", "-"]
    assert run(*arguments, "--red-opts", "x,y=z") == 0
    assert json.loads(capsys.readouterr().out)["faults"] == []
    assert run(*arguments) == 0
    assert json.loads(capsys.readouterr().out)["faults"][0]["kind"] == "create_team"


def test_a_forfeit_before_the_first_move_names_no_move(capsys, tmp_path):
    (tmp_path / "myTeam.py").write_text(
        "import no_such_module\nno_such_module.begin()\ndef createTeam(a, b, isRed): return []\n"
    )
    assert run("check", "myTeam.py") == 1
    assert "The team forfeits: its code could not be loaded.\n" in capsys.readouterr().out


def test_verify_names_a_file_that_is_not_a_replay(capsys, tmp_path):
    (tmp_path / "empty.json").write_text("{}")
    assert run("verify", "empty.json") == 2
    assert "empty.json: This is not a replay" in capsys.readouterr().err


def test_a_forfeit_is_explained_with_the_students_lines(capsys, tmp_path):
    (tmp_path / "myTeam.py").write_text(
        "from captureAgents import CaptureAgent\n"
        "def createTeam(a, b, isRed): return [A(a), A(b)]\n"
        "class A(CaptureAgent):\n"
        "    def chooseAction(self, state):\n"
        "        return state.getAgentState(1).getPosition()[0.5]\n"
    )
    assert run("play", "--red", "myTeam.py", "--blue", "greedy", *SHORT) == 0
    out = capsys.readouterr().out
    assert re.search(r"myTeam \(red\) forfeits: agent \d crashed", out)
    assert "myTeam.py, line 5 in chooseAction" in out


def test_terminal_escape_codes_in_team_output_are_escaped(capsys, tmp_path):
    source = "print('\\x1b[2J')\nraise ValueError('\\x1b[31m \\ud800')\n"
    (tmp_path / "odd.py").write_text(f"{source}def createTeam(a, b, c): pass\n")
    assert run("check", "odd.py", "--sandbox", "process") == 1
    out = capsys.readouterr().out
    assert r"\x1b[31m" in out
    assert r"\x1b[2J" in out
    assert "\x1b" not in out


def test_shared_rng_matches_are_reproducible(capsys):
    arguments = ["play", "--red", "baseline", "--blue", "baseline", "--sandbox", "none", "--rng",
                 "shared", "--seed", "8", "--layout", "glowworm", "--length", "80",
                 "--json", "-"]  # fmt: skip
    results = []
    for _ in range(2):
        assert run(*arguments) == 0
        results.append(json.loads(capsys.readouterr().out))
    assert results[0] == results[1]
    assert 0 <= results[0]["rng_after"] < 1
    assert "util" not in sys.modules


def test_a_good_team_passes_the_check(capsys, tmp_path):
    assert run("check", "greedy", "--quick", "--json", "report.json") == 0
    out = capsys.readouterr().out
    assert "5 of 5" in out.splitlines()[0]
    assert "Verdict: ready" in out
    assert json.loads((tmp_path / "report.json").read_text())["verdict"] == "ready"


def write_two_teams(folder):
    for name in ("first", "second"):
        (folder / name).mkdir(parents=True)
        (folder / name / "myTeam.py").write_bytes(team_path("greedy").read_bytes())


def test_the_main_option_selects_one_of_several_teams(capsys, tmp_path):
    write_two_teams(tmp_path / "two")
    arguments = ["two", "--main", "second/myTeam.py", "--sandbox", "none", "--quick"]
    assert run("check", *arguments, "--json", "report.json") == 0
    assert "Main file: second/myTeam.py" in capsys.readouterr().out
    assert json.loads((tmp_path / "report.json").read_text())["main"] == "second/myTeam.py"
    seats = ["--red", "two", "--red-main", "first/myTeam.py", "--blue", "greedy"]
    assert run("play", *seats, *SHORT) == 0


def test_a_bad_team_is_rejected_with_exit_code_one(capsys, tmp_path):
    (tmp_path / "bad.py").write_text("import scipy\nscipy.e\ndef createTeam(a, b, c): pass\n")
    assert run("check", "bad.py") == 1
    out = capsys.readouterr().out
    assert "scipy (bad.py, line 1; used in line 2) is not available" in out
    assert out.lstrip().startswith("ModuleNotFoundError")
    assert out.endswith("Verdict: rejected\n")


def test_check_explains_how_to_build_the_numpy_image(capsys, tmp_path):
    (tmp_path / "net.py").write_text("import numpy\nnumpy.e\ndef createTeam(a, b, c): pass\n")
    assert run("check", "net.py") == 1
    out = capsys.readouterr().out
    assert "native tournaments" not in out
    assert "image build --numpy" in out.partition("Verdict: rejected")[2]


def test_conform_accepts_a_matching_recording(capsys, request):
    golden = request.config.rootpath / "tests" / "data" / "golden"
    recording = str(golden / "scenarios_rmit.json.gz")
    assert run("conform", recording) == 0
    assert "1 file, 120 moves, 0 mismatches" in capsys.readouterr().out


def test_a_recording_that_differs_gives_exit_code_one(capsys, tmp_path, request):
    import gzip

    golden = request.config.rootpath / "tests" / "data" / "golden"
    with gzip.open(golden / "scenarios_rmit.json.gz", "rt") as file:
        text = file.read()
    (tmp_path / "odd.json").write_text(text.replace('"score": 0', '"score": 1'))
    assert run("conform", "odd.json") == 1
    assert "0 mismatches" not in capsys.readouterr().out


def test_the_layouts_command_validates_layout_files(capsys, tmp_path):
    (tmp_path / "good.lay").write_text(SMALL)
    (tmp_path / "bare.lay").write_text(SMALL.replace(".", " "))
    (tmp_path / "bad.lay").write_text(SMALL.replace(".", ":"))
    assert run("layouts", "good.lay") == 0
    assert capsys.readouterr().out == "good.lay        10x5, 6 food, 0 capsules\n"
    assert run("layouts", "good.lay", "bare.lay", "bad.lay") == 1
    out = capsys.readouterr().out
    assert "no food in the left half" in out
    assert "Line 2, column 4 of the layout contains the character ':'" in out
    assert "nowhere.lay" in run_rejected(capsys, "layouts", "nowhere.lay")


def test_layouts_and_teams_are_listed(capsys):
    assert run("layouts", "list") == 0
    assert "nightgarden" in capsys.readouterr().out
    assert run("teams") == 0
    assert "baseline" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ([], "required"),
        (["dance"], "invalid choice"),
        (["play"], "required"),
        (["play", "--red", "greedy", "--blue", "greedy", "--length", "0"], "1 to"),
        (["play", "--red", "greedy", "--blue", "greedy", "--length", "many"], "1 to"),
        (["play", "--red", "greedy", "--blue", "greedy", "--rules", "chess"], "no rule set named"),
        (["play", "--red", "greedy", "--blue", "greedy", "--layout", "nowhere"], "no layout"),
        (
            ["play", "--red", "greedy", "--blue", "greedy", "--layout", "RANDOMx"],
            "not a valid maze",
        ),
        (["play", "--red", "nobody", "--blue", "greedy"], "Cannot find the team"),
        (["play", "--red", "greedy", "--blue", "greedy", "--gif", "no/where.gif"], "folder"),
        (["play", "--red", "greedy", "--blue", "greedy", "--json", "."], "folder"),
        (["play", *BOTH, "--image", "x", "--sandbox", "none"], "--sandbox wasm"),
        (["play", *BOTH, "--image", "x"], "image x was not found"),
        (["play", *BOTH, "--image", "text.txt"], "not a WebAssembly"),
        (["play", *BOTH, "--red-opts", "a=" + "x" * 10_000], "characters"),
        (["play", "--red", "greedy", "--blue", "greedy", "--rng", "shared"], "--sandbox none"),
        (["play", "--red", "greedy", "--blue", "greedy", "--seed", ""], "seed"),
        (["play", "--red", "greedy", "--blue", "greedy", "--seed", "\udcff"], "seed"),
        (["play", "--red", "greedy", "--blue", "greedy", "--red-name", "\x1b[2J"], "name"),
        (["play", "--red", "greedy", "--blue", "greedy", "--red-opts", "1=2"], "option"),
        (["check", "nobody"], "Cannot find the team"),
        (["check", ""], "Cannot find the team"),
        (["check", "large.zip"], "limit of 50.0 MB"),
        (["check", "full"], "Remove the files"),
        (["check", "two"], "--main FILE"),
        (["check", "greedy", "--image", "f" * 64], "f" * 64 + " was not found"),
        (["check", "greedy", "--image", "x", "--sandbox", "process"], "--sandbox wasm"),
        (["verify"], "required"),
        (["verify", "nowhere.json"], "nowhere.json"),
        (["verify", "."], "directory"),
        (["verify", "text.txt"], "JSON"),
        (["gif", "text.txt", "out.gif"], "JSON"),
        (["conform", "text.txt"], "JSON"),
        (["conform", "nowhere"], "nowhere"),
        (["play", "--red", "text.txt", "--blue", "greedy"], ".zip"),
        (["play", "--red", "greedy", "--blue", "greedy", "--layout", "text.txt"], "layout"),
        (["play", "--red", "greedy", "--blue", "greedy", "--layout", "binary"], "layout"),
        (["play", "--red", "greedy", "--blue", "greedy", "--layout", "zip"], "plain text"),
    ],
)
def test_bad_input_exits_with_code_two_and_a_helpful_message(capsys, tmp_path, arguments, expected):
    write_two_teams(tmp_path / "two")
    (tmp_path / "text.txt").write_text("hello\n")
    (tmp_path / "binary").write_bytes(b"\xff\x00")
    (tmp_path / "zip").write_bytes(b"PK\x03\x04")
    (tmp_path / "full").mkdir()
    for name in ("large.zip", "full/myTeam.py"):
        (tmp_path / name).touch()
        # A sparse file, which uses no disk space but would exhaust memory if read.
        os.truncate(tmp_path / name, 10**11)
    assert expected in run_rejected(capsys, *arguments)


def test_names_that_the_terminal_cannot_encode_are_escaped(request):
    command = [sys.executable, "-m", "pacman_engine", "play", "--red", "baseline"]
    command += ["--blue", "baseline", "--red-name", "Über\u200dfuchs", *SHORT[:-2]]
    command += ["--sandbox", "none"]
    environment = {**os.environ, "PYTHONIOENCODING": "ascii", "LC_ALL": "C.UTF-8"}
    environment["PYTHONPATH"] = str(request.config.rootpath)
    done = subprocess.run(command, env=environment, capture_output=True, check=True)
    assert rb"\xdcber\u200dfuchs (red)" in done.stdout


def test_light_isolation_requires_an_explicit_opt_in(capsys, monkeypatch):
    monkeypatch.delenv("ALLOW_LIGHT_ISOLATION")
    for command in (["check", "greedy"], ["play", *BOTH]):
        error = run_rejected(capsys, *command, "--sandbox", "process")
        assert "ALLOW_LIGHT_ISOLATION=1" in error


@pytest.mark.parametrize(
    "change",
    [{"moves": "X"}, {"layout": "%"}, {"rules": "chess"}, {"length": 10**9}, {"format": "x"}],
)
def test_a_damaged_replay_is_rejected_or_fails_verification(capsys, tmp_path, change):
    run("play", "--red", "greedy", "--blue", "baseline", *SHORT, "--replay", "r.json")
    replay = json.loads((tmp_path / "r.json").read_text())
    (tmp_path / "odd.json").write_text(json.dumps({**replay, **change}))
    capsys.readouterr()
    assert run("verify", "odd.json") in (1, 2)
    assert run("gif", "odd.json", "out.gif") == 2
    assert not (tmp_path / "out.gif").exists()


def test_help_of_every_command_is_complete(capsys):
    assert run("no-such-command") == 2
    commands = re.findall(r"\w+", capsys.readouterr().err.partition("choose from")[2])
    assert run("--help") == 0
    assert sorted(re.findall(r"(?m)^  (\w+) ", capsys.readouterr().out)) == sorted(commands) != []
    for command in commands:
        assert run(command, "--help") == 0
        assert f"pacman_engine {command} [-h]" in capsys.readouterr().out


def test_a_closed_pipe_is_not_an_error(request):
    program = f"{sys.executable} -m pacman_engine layouts | head -n 1"
    done = subprocess.run(
        ["bash", "-o", "pipefail", "-c", program],
        cwd=request.config.rootpath,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0
    assert done.stderr == ""


def test_a_breakpoint_in_an_in_process_team_opens_the_debugger(tmp_path, request):
    (tmp_path / "mine.py").write_text(
        "from baselineTeam import OffensiveReflexAgent\n"
        "def createTeam(a, b, isRed): return [Mine(a), Mine(b)]\n"
        "class Mine(OffensiveReflexAgent):\n"
        "    def registerInitialState(self, state):\n"
        "        super().registerInitialState(state)\n"
        "        breakpoint()\n"
        "        print('this is collected')\n"
    )
    done = subprocess.run(
        [sys.executable, "-m", "pacman_engine", "play", "--red", str(tmp_path / "mine.py"),
         "--blue", "greedy", *SHORT],
        cwd=request.config.rootpath,
        input="p 'index is', self.index\nc\n" * 2,
        capture_output=True,
        text=True,
        check=False,
    )  # fmt: skip
    assert done.returncode == 0, done.stderr
    assert "('index is', 0)" in done.stdout
    assert "('index is', 2)" in done.stdout
    assert "wins" in done.stdout or "Draw" in done.stdout


def test_an_interrupt_shows_the_line_where_an_in_process_agent_hangs(tmp_path, request):
    (tmp_path / "mine.py").write_text(
        "import sys\n"
        "print('ready', file=sys.__stdout__, flush=True)\n"
        "while True: pass\n"
        "def createTeam(a, b, isRed): pass\n"
    )
    command = ["play", "--red", str(tmp_path / "mine.py"), "--blue", "greedy", *SHORT]
    with subprocess.Popen(
        [sys.executable, "-m", "pacman_engine", *command],
        cwd=request.config.rootpath,
        stdout=subprocess.PIPE,
        text=True,
    ) as playing:
        try:
            assert playing.stdout.readline() == "ready\n"
            playing.send_signal(signal.SIGINT)
            out, _ = playing.communicate(timeout=LONG_TIMEOUT)
        finally:
            playing.kill()
    assert playing.returncode == 0
    assert "mine.py, line 2" in out or "mine.py, line 3" in out
    assert "KeyboardInterrupt" in out


def test_play_does_not_import_the_modules_of_other_commands(request):
    code = "import sys, pacman_engine.cli.local.play; print(*sys.modules)"
    command, root = [sys.executable, "-c", code], request.config.rootpath
    done = subprocess.run(command, cwd=root, capture_output=True, text=True, check=True)
    loaded = done.stdout.split()
    assert "pacman_engine.match.referee" in loaded
    others = (
        "agent_api.game_state",
        "check",
        "cli.local.original_recordings",
        "cli.site",
        "cli.local.logs_file",
        "match.shared_rng_game",
        "trials.comparison",
        "numpy_image",
        "render",
    )
    for other in (f"pacman_engine.{name}" for name in others):
        assert find_spec(other) is not None
        assert other not in loaded
