"""Tests for `view` and `play --view`, which show a match and its team output as a web page."""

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
from tests.timeouts import LONG_TIMEOUT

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


def embedded_documents(html):
    """Return the JSON documents embedded in an HTML page, keyed by element ID."""
    found = re.findall(r'<script type="application/json" id="([\w-]+)">(.*?)</script>', html)
    return {name: json.loads(text) for name, text in found}


def test_a_page_has_the_match_and_what_its_teams_printed(played, tmp_path):
    assert main(["view", "match.json", "--output", "match.html"]) == 0
    embedded = embedded_documents((tmp_path / "match.html").read_text("utf-8"))
    assert set(embedded) == {"film", "notes-red", "notes-blue"}
    assert embedded["film"]["moves"] == 40
    assert {call["stdout"] for call in embedded["notes-red"]["calls"]} == {
        "</script><b>I stay</b>\n"
    }


def test_two_matches_are_shown_on_one_page(played, tmp_path):
    assert main(["view", "match.json", "match.json", "--output", "both.html"]) == 0
    embedded = embedded_documents((tmp_path / "both.html").read_text("utf-8"))
    assert embedded["match1-film"] == embedded["match2-film"]
    assert len(embedded) == 6


def test_a_replay_with_missing_or_mismatched_logs_is_still_shown(played, tmp_path, capsys):
    logs = tmp_path / "match.logs.json"
    other = json.loads(logs.read_text()) | {"digest": "0" * 64}
    for text, expected in (
        (json.dumps(other), "a different match"),
        ("[1", "Cannot read the logs"),
    ):
        logs.write_text(text)
        assert main(["view", "match.json", "--output", "match.html"]) == 0
        assert expected in capsys.readouterr().err
    logs.unlink()
    assert main(["view", "match.json", "--output", "match.html"]) == 0
    assert set(embedded_documents((tmp_path / "match.html").read_text("utf-8"))) == {"film"}


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ('{"format": "pacman-replay/7"}', "has the format pacman-replay/7"),
        ('{"format": "pacman-repl', "not valid JSON"),
        ("[]", "JSON object"),
        ('{"actions_md5": "0"}', "play --replay"),
    ],
)
def test_an_invalid_replay_is_rejected_with_a_one_line_message(tmp_path, capsys, text, expected):
    (tmp_path / "odd.json").write_text(text)
    assert main(["view", "odd.json"]) == 2
    error = capsys.readouterr().err
    assert expected in error
    assert len(error.splitlines()) == 1


def test_the_page_is_served_locally_until_ctrl_c(tmp_path, request):
    match = [str(tmp_path / word) if word == "talker.py" else word for word in MATCH]
    command, root = (
        [sys.executable, "-m", "pacman_engine", *match, "--view"],
        request.config.rootpath,
    )
    with subprocess.Popen(command, cwd=root, stdout=subprocess.PIPE, text=True) as server:
        url = next(found[0] for line in server.stdout if (found := re.search(r"http://\S+/", line)))
        assert "data-viewer" in urlopen(url, timeout=LONG_TIMEOUT).read().decode()
        with pytest.raises(HTTPError, match="404") as refused:
            urlopen(Request(url, headers={"Host": "elsewhere.example"}), timeout=LONG_TIMEOUT)
        refused.value.close()
        server.send_signal(signal.SIGINT)
        assert server.wait(LONG_TIMEOUT) == 0


def test_view_cannot_be_combined_with_json_on_stdout(capsys):
    assert main([*MATCH, "--view", "--json", "-"]) == 2
    assert "both write to stdout" in capsys.readouterr().err
