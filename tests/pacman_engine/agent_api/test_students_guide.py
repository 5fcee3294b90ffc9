"""Tests that the code and commands in the student documentation work as written."""

from __future__ import annotations

import re
import shlex
from pathlib import Path
from types import ModuleType
from typing import Any

import pytest

from pacman_engine.agent_api import agent_adapter, importing
from pacman_engine.agent_api.from_engine_state import full_state, observed_state
from pacman_engine.cli import main
from pacman_engine.cli.local.report import print_fault
from pacman_engine.layout import load_layout
from pacman_engine.match.referee import Contestant, MatchSpec, play_match
from pacman_engine.observation import match_noise, observe
from pacman_engine.rules import MODERN, successor
from pacman_engine.state import State
from pacman_engine.teams.backends import opener
from pacman_engine.teams.diagnosis.fault_messages import readable_stderr
from pacman_engine.teams.diagnosis.hints import hint_for
from pacman_engine.teams.faults import FaultKind, Side
from pacman_engine.teams.helper_teams import IdleTeam
from pacman_engine.teams.interface import TeamFault
from pacman_engine.teams.upload.archive import TeamArchive
from pymw_bridge.interpreter.guest.scheduler import BLOCKED_THREAD_MESSAGE

DOCS = Path(__file__).parents[3] / "docs"
PAGES = ("getting-started.md", "api.md", "recipes.md", "rules.md", "troubleshooting.md")
GUIDE = "\n".join((DOCS / name).read_text("utf-8") for name in PAGES)
BLOCKS = re.findall(r"```python\n(.*?)```", GUIDE, flags=re.DOTALL)
TEAMS = [block for block in BLOCKS if block.startswith("# myTeam.py")]
OUTPUT_BLOCKS = re.findall(r"```text\n(.*?)```", GUIDE, flags=re.DOTALL)
SNIPPETS = [
    block for block in BLOCKS if not block.startswith(("# myTeam.py", "# careless.py", "# test_"))
]


def play(text: str, moves: int) -> tuple[list[agent_adapter.AgentAdapter], Any]:
    """Play the team in `text` against itself, and return the agents and agent 0's next
    observation.
    """
    module = ModuleType("myTeam")
    exec(text, vars(module))
    red, blue = (
        agent_adapter.make_team(module, 0, 2, True),
        agent_adapter.make_team(module, 1, 3, False),
    )
    players = [red[0], blue[0], red[1], blue[1]]
    state = State.initial(load_layout("nightgarden"), MODERN, 1200)
    for player in players:
        player.start(full_state(state))
    for number in range(moves):
        index = number % 4
        seen = observed_state(observe(state, index, match_noise("guide", number, index)))
        state = successor(state, index, players[index].act(seen))
    return players, observed_state(observe(state, 0, match_noise("guide", moves, 0)))


def test_the_guide_has_examples_of_both_kinds() -> None:
    assert len(TEAMS) >= 2
    assert len(SNIPPETS) >= 4


@pytest.mark.parametrize("text", TEAMS, ids=lambda text: text.split("\n")[1])
def test_the_teams_of_the_guide_play(text: str) -> None:
    with importing.installed():
        play(text, 200)


def test_the_snippets_of_the_guide_run_in_order_inside_an_agent() -> None:
    with importing.installed():
        players, observation = play(TEAMS[0], 40)
        players[0].agent.getAction(observation)
        names: dict[str, Any] = {"self": players[0].agent, "gameState": observation}
        for snippet in SNIPPETS:
            exec(snippet, names)
    assert names["nearest"] in names["food"].asList()


def fault_of(text: str) -> dict[str, Any]:
    """Play a short match with the team in `text` and return the fault from its log."""
    archive = TeamArchive({"careless.py": text.encode()}, "careless.py")
    team = Contestant("team", opener("none", archive), {})
    spec = MatchSpec(load_layout("nightgarden"), MODERN, "guide", 0, 8)
    record = play_match(spec, team, Contestant("nobody", IdleTeam, {}))
    fault: dict[str, Any] = record.logs[Side.RED]["fault"]
    return fault


def test_the_report_in_the_guide_matches_the_real_output(
    capsys: pytest.CaptureFixture[str],
) -> None:
    (careless,) = [block for block in BLOCKS if block.startswith("# careless.py")]
    print_fault("The team", fault_of(careless))
    output = capsys.readouterr().out
    (shown,) = [text for text in OUTPUT_BLOCKS if "careless.py" in text]
    assert "\n  …\n" in shown
    for part in shown.split("  …\n"):
        assert part in output


def test_every_error_message_in_the_guide_has_a_hint() -> None:
    page = (DOCS / "troubleshooting.md").read_text("utf-8")
    table = page.partition("| Error message |")[2].partition("\n\n")[0]
    messages = re.findall(r"^\| `(.*?)` \|", table, flags=re.MULTILINE)
    assert len(messages) >= 20
    for shown in messages:
        message = shown.replace(
            readable_stderr(BLOCKED_THREAD_MESSAGE), BLOCKED_THREAD_MESSAGE
        )  # hints match the recorded text
        error = message.partition(":")[0]
        kind = FaultKind.CRASH
        if "Illegal" in message:
            kind = FaultKind.ILLEGAL
        elif message.startswith("Timed out"):
            kind = FaultKind.MOVE_TIME
        module = message.partition("No module named '")[2].strip("'")
        assert hint_for(TeamFault(kind, message, error=error, module=module)), message


def ctrl_c(*arguments: object) -> None:
    """Raise `KeyboardInterrupt`, as if the user had stopped the server."""
    raise KeyboardInterrupt


def test_every_command_of_the_guide_works(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("socketserver.BaseServer.serve_forever", ctrl_c)
    commands = re.findall(r"^\$ (.*)$", GUIDE, flags=re.MULTILINE)
    assert len(commands) >= 10
    for command in commands:
        first, *words = shlex.split(command)
        if first == "export":
            name, _, value = words[0].partition("=")
            monkeypatch.setenv(name, value)
            continue
        assert first == "pacman-engine"
        assert main(words) == 0, command
    (frame,) = [text for text in OUTPUT_BLOCKS if text.startswith("Score")]
    assert f"\n\n{frame}\n" in capsys.readouterr().out
    assert (tmp_path / "match.gif").read_bytes().startswith(b"GIF89a")
