"""Tests for `play --watch` and `watch`, which draw a match as text in a terminal or a file."""

from __future__ import annotations

import fcntl
import json
import os
import pty
import re
import select
import signal
import struct
import subprocess
import sys
import termios

import pytest

from pacman_engine.cli import main
from pacman_engine.cli.local.board_text import EXTRA_LINES, BoardText
from pacman_engine.cli.local.report import print_times
from pacman_engine.layout import Layout, layout_names, load_layout
from pacman_engine.rules import MODERN
from pacman_engine.state import State
from tests.pacman_engine.cli.cli_runner import run
from tests.timeouts import LONG_TIMEOUT

BOARD = "%%%%%%%%%%\n%3 .o . 4%\n%  .  .  %\n%1 . o. 2%\n%%%%%%%%%%"
MATCH = ["play", "--red", "greedy", "--blue", "baseline", "--layout", "glowworm", "--seed", "abc",
         "--sandbox", "none", "--length", "40"]  # fmt: skip
COLOUR = re.compile(r"\x1b\[[\d;]*m")


@pytest.fixture(autouse=True)
def _somewhere(monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)


def state(**agents):
    """Return the initial state of the small layout, with agent overrides such as `a0={"x": 3}`."""
    first = State.initial(Layout.parse(BOARD, "small"), MODERN, 100)
    for name, changes in agents.items():
        number = int(name[1:])
        first.agents[number] = first.agents[number]._replace(**changes)
    return first


def render(position, *, colours=False, columns=80, names=("red team", "blue team")):
    return BoardText(names, 100, colours=colours, columns=columns).lines(position)


def test_a_frame_shows_board_score_move_and_agent_status():
    position = state(a0={"x": 7, "is_pacman": True, "carrying": 3, "direction": "East"},
                     a1={"scared": 12})  # fmt: skip
    position.score, position.timeleft, position.agent_moved = -4, 58, 0
    assert render(position) == [
        "Score -4 (blue leads)   Move 42 of 100   agent 0 (red) moved",
        "####################",
        "##G2  . o   .   G3##",
        "##    .     .     ##",
        "##    .   o . <0s1##",
        "####################",
        "Red  red team: 0 Pacman carrying 3; 2 ghost",
        "Blue blue team: 1 ghost scared 12; 3 ghost",
    ]


def test_with_fewer_columns_each_cell_is_one_character():
    assert render(state(), columns=19)[1:6] == [
        "##########",
        "#2 .o . 3#",
        "#  .  .  #",
        "#0 . o. 1#",
        "##########",
    ]


def test_two_agents_in_one_cell_are_both_shown():
    assert "02" in render(state(a2={"x": 1, "y": 1}))[4]


def test_colours_do_not_change_the_text():
    position = state(a0={"scared": 3})
    plain, coloured = render(position), render(position, colours=True)
    assert [COLOUR.sub("", line) for line in coloured] == plain
    assert not any("\x1b" in line for line in plain)
    assert all(line.endswith("\x1b[0m") for line in coloured[1:])


@pytest.mark.parametrize("columns", [20, 40, 80])
def test_no_line_is_wider_than_the_terminal(columns):
    crowded = {"is_pacman": True, "carrying": 120, "scared": 40}
    position = state(a0=crowded, a1=crowded, a2=crowded, a3=crowded)
    position.score, position.agent_moved = -120, 3
    for line in render(position, columns=columns, names=("x" * 200, "y" * 200)):
        assert len(line) <= columns


def test_escape_codes_in_team_names_are_not_printed():
    assert "\x1b" not in "".join(render(state(), names=("\x1b[2J", "a\nb\r\u202e")))


def test_every_shipped_board_fits_a_terminal_of_80_by_24():
    for name in layout_names():
        board = load_layout(name)
        assert board.width <= 80
        assert board.height + EXTRA_LINES < 24, name


def test_escape_codes_in_replay_names_are_not_printed_in_the_summary(capsys, tmp_path):
    main([*MATCH, "--replay", "r.json"])
    replay = json.loads((tmp_path / "r.json").read_text())
    (tmp_path / "r.json").write_text(json.dumps({**replay, "red": "\x1b[2Jme", "blue": "\x1b[2J"}))
    capsys.readouterr()
    assert main(["watch", "r.json"]) == 0
    out = capsys.readouterr().out
    assert "\x1b" not in out
    assert "[2Jme (red) vs" in out


# Without a terminal.


def test_without_a_terminal_every_frame_is_written_as_plain_text(capsys):
    assert main([*MATCH, "--watch"]) == 0
    out = capsys.readouterr().out
    assert "\x1b" not in out
    assert re.findall(r"Move (\d+) of 40", out) == [str(n) for n in range(41)]
    assert "greedy (red) vs baseline (blue)" in out


def test_a_replay_looks_the_same_as_the_live_match(capsys):
    main([*MATCH, "--watch", "--replay", "r.json"])
    live = capsys.readouterr().out
    assert main(["watch", "r.json"]) == 0
    assert capsys.readouterr().out == live


def test_a_replay_can_start_at_a_given_move(capsys):
    main([*MATCH, "--replay", "r.json"])
    capsys.readouterr()
    assert main(["watch", "r.json", "--from", "38"]) == 0
    assert re.findall(r"Move (\d+) of 40", capsys.readouterr().out) == ["38", "39", "40"]
    assert main(["watch", "r.json", "--from", "41"]) == 2
    assert "at most 40" in capsys.readouterr().err


def test_a_forfeit_is_reported_after_the_replay(capsys):
    main(["play", "--red", "crasher", "--blue", "greedy", *MATCH[5:-1], "400", "--replay",
          "r.json"])  # fmt: skip
    capsys.readouterr()
    assert main(["watch", "r.json"]) == 0
    assert "red team forfeits: crash (agent" in capsys.readouterr().out


def test_a_forged_replay_is_shown_with_a_warning(capsys, tmp_path):
    main([*MATCH, "--replay", "r.json"])
    text = (tmp_path / "r.json").read_text()
    (tmp_path / "r.json").write_text(re.sub(r'"score": -?\d+', '"score": 9', text))
    capsys.readouterr()
    assert main(["watch", "r.json"]) == 1
    assert "failed verification" in capsys.readouterr().out


def test_a_shared_rng_match_can_be_watched(capsys):
    arguments = [*MATCH, "--rng", "shared", "--watch"]
    assert main(arguments) == 0
    assert "Move 40 of 40" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ([*MATCH, "--watch", "--json", "-"], "stdout"),
        ([*MATCH, "--fps", "5"], "--watch"),
        ([*MATCH, "--watch", "--fps", "0"], "0.1 to 1000"),
        ([*MATCH, "--watch", "--fps", "nan"], "0.1 to 1000"),
        (["watch", "nowhere.json"], "nowhere.json"),
        (["watch", "r.json", "--from", "-1"], "0 to"),
    ],
)
def test_bad_input_exits_with_code_two(capsys, arguments, expected):
    assert run(*arguments) == 2
    assert expected in capsys.readouterr().err


def test_logs_show_team_output_and_move_times(capsys, tmp_path):
    (tmp_path / "talker.py").write_text("from baselineTeam import createTeam\nprint('I am here')\n")
    assert main(["play", "--red", "talker.py", "--blue", "greedy", *MATCH[5:], "--logs"]) == 0
    out = capsys.readouterr().out
    assert "talker (red) stdout:\nI am here" in out
    assert "s for all moves. The slowest" in out


# In a terminal.


class Terminal:
    """A pseudo-terminal that runs an engine command. `text` holds the output read so far."""

    def __init__(self, root, arguments, columns=80, lines=24, **environment):
        self.ours, theirs = pty.openpty()
        fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("HHHH", lines, columns, 0, 0))
        kept = {k: v for k, v in os.environ.items() if k not in ("COLUMNS", "LINES", "NO_COLOR")}
        self.process = subprocess.Popen(
            [sys.executable, "-m", "pacman_engine", *arguments],
            cwd=root,
            env={**kept, "TERM": "xterm-256color", **environment},
            stdin=theirs,
            stdout=theirs,
            stderr=theirs,
            start_new_session=True,
        )
        os.close(theirs)
        self.text = ""

    def read_until(self, wanted=None, seconds=LONG_TIMEOUT):
        """Read until `wanted` appears or the output ends, and return all output so far.

        Fail if no output arrives for `seconds`.
        """
        while wanted is None or wanted not in self.text:
            ready, _, _ = select.select([self.ours], [], [], seconds)
            assert ready, f"nothing was shown for {seconds} s"
            try:
                piece = os.read(self.ours, 65_536)
            except OSError:  # The command has closed the terminal.
                break
            if not piece:
                break
            self.text += piece.decode()
        return self.text

    def ended(self):
        """Read the remaining output and return the command's exit code."""
        self.read_until()
        return self.process.wait(timeout=LONG_TIMEOUT)

    def close(self):
        if self.process.poll() is None:
            self.process.kill()
            self.process.wait()
        os.close(self.ours)


@pytest.fixture
def terminal(request, tmp_path):
    main([*MATCH, "--replay", str(tmp_path / "r.json")])
    opened = []

    def open_terminal(*options, **kwargs):
        arguments = ["watch", str(tmp_path / "r.json"), *options]
        opened.append(Terminal(request.config.rootpath, arguments, **kwargs))
        return opened[-1]

    yield open_terminal
    for one in opened:
        one.close()


def test_a_terminal_gets_a_coloured_animation(terminal):
    session = terminal("--fps", "1000")
    assert session.ended() == 0
    assert session.text.count("\x1b[2J") == 1
    assert session.text.count("\x1b[H") == 41
    assert COLOUR.search(session.text)
    assert "(red) vs" in session.text.rpartition("\x1b")[2]


def test_no_color_is_respected(terminal):
    session = terminal("--fps", "1000", NO_COLOR="1")
    assert session.ended() == 0
    assert not COLOUR.search(session.text)
    assert "Move 40 of 40" in session.text


def test_a_dumb_terminal_gets_plain_frames(terminal):
    session = terminal("--fps", "1000", TERM="dumb")
    assert session.ended() == 0
    assert "\x1b" not in session.text


def test_a_terminal_that_is_too_small_gets_the_required_size(terminal):
    session = terminal(columns=18, lines=24)
    assert session.ended() == 2
    assert "with 20 columns" in " ".join(session.text.split())
    session = terminal(columns=80, lines=9)
    assert session.ended() == 2
    assert "Enlarge" in " ".join(session.text.split())


def test_an_interrupt_exits_without_a_traceback(terminal):
    session = terminal("--fps", "0.1")
    session.read_until("Blue baseline")
    session.process.send_signal(signal.SIGINT)
    assert session.ended() == 130
    assert "Traceback" not in session.text


def test_a_team_without_moves_has_no_slowest_move(capsys):
    print_times("red", {"warnings": []}, {"total": 10**7, "largest": 0, "largest_move": -1})
    assert "no moves" in capsys.readouterr().out
