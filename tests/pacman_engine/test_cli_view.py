"""`view` and `play --view`: a match as a page, with what its teams told."""

from __future__ import annotations

import json
import re
import signal
import subprocess
import sys
from urllib.error import HTTPError
from urllib.request import Request, urlopen

import pytest

from pacman_engine.cli import main
from tests.timeouts import PLENTY

TALKER = """
from captureAgents import CaptureAgent

def createTeam(firstIndex, secondIndex, isRed):
    return [Talker(firstIndex), Talker(secondIndex)]

class Talker(CaptureAgent):
    def chooseAction(self, gameState):
        print("</script><b>I stay</b>")
        return "Stop"
"""
MATCH = ["play", "--red", "talker.py", "--blue", "greedy", "--layout", "glowworm", "--seed", "abc",
         "--sandbox", "none", "--length", "40"]  # fmt: skip


@pytest.fixture(autouse=True)
def _somewhere(monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("DISPLAY", raising=False)
    monkeypatch.delenv("WAYLAND_DISPLAY", raising=False)
    (tmp_path / "talker.py").write_text(TALKER)


@pytest.fixture
def played(capsys):
    assert main([*MATCH, "--replay", "match.json"]) == 0
    capsys.readouterr()


def documents(html):
    """The documents in a page, by their names."""
    found = re.findall(r'<script type="application/json" id="([\w-]+)">(.*?)</script>', html)
    return {name: json.loads(text) for name, text in found}


def test_a_page_has_the_match_and_what_its_teams_printed(played, tmp_path):
    assert main(["view", "match.json", "--output", "match.html"]) == 0
    told = documents((tmp_path / "match.html").read_text("utf-8"))
    assert set(told) == {"film", "notes-red", "notes-blue"}
    assert told["film"]["moves"] == 40
    assert {call["stdout"] for call in told["notes-red"]["calls"]} == {"</script><b>I stay</b>\n"}


def test_two_matches_are_shown_on_one_page(played, tmp_path):
    assert main(["view", "match.json", "match.json", "--output", "both.html"]) == 0
    told = documents((tmp_path / "both.html").read_text("utf-8"))
    assert told["match1-film"] == told["match2-film"]
    assert len(told) == 6


def test_without_its_logs_or_with_those_of_another_match_a_replay_shows_the_board(
    played, tmp_path, capsys
):
    logs = tmp_path / "match.logs.json"
    other = json.loads(logs.read_text()) | {"digest": "0" * 64}
    for text, said in ((json.dumps(other), "a different match"), ("[1", "Cannot read the logs")):
        logs.write_text(text)
        assert main(["view", "match.json", "--output", "match.html"]) == 0
        assert said in capsys.readouterr().err
    logs.unlink()
    assert main(["view", "match.json", "--output", "match.html"]) == 0
    assert set(documents((tmp_path / "match.html").read_text("utf-8"))) == {"film"}


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ('{"format": "pacman-replay/7"}', "has the format pacman-replay/7"),
        ('{"format": "pacman-repl', "not valid JSON"),
        ("[]", "JSON object"),
        ('{"actions_md5": "0"}', "play --replay"),
    ],
)
def test_what_is_no_replay_is_refused_in_a_sentence(tmp_path, capsys, text, said):
    (tmp_path / "odd.json").write_text(text)
    assert main(["view", "odd.json"]) == 2
    error = capsys.readouterr().err
    assert said in error
    assert len(error.splitlines()) == 1


def test_the_page_is_served_to_this_computer_after_the_match_until_ctrl_c(tmp_path, request):
    match = [str(tmp_path / word) if word == "talker.py" else word for word in MATCH]
    command, root = (
        [sys.executable, "-m", "pacman_engine", *match, "--view"],
        request.config.rootpath,
    )
    with subprocess.Popen(command, cwd=root, stdout=subprocess.PIPE, text=True) as server:
        address = next(
            found[0] for line in server.stdout if (found := re.search(r"http://\S+/", line))
        )
        assert "data-viewer" in urlopen(address, timeout=PLENTY).read().decode()
        with pytest.raises(HTTPError, match="404"):
            urlopen(Request(address, headers={"Host": "elsewhere.example"}), timeout=PLENTY)
        server.send_signal(signal.SIGINT)
        assert server.wait(PLENTY) == 0


def test_view_and_json_on_stdout_do_not_go_together(capsys):
    assert main([*MATCH, "--view", "--json", "-"]) == 2
    assert "both write to stdout" in capsys.readouterr().err
