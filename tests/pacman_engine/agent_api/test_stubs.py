"""Tests that the stubs match the agent API, and that pyright and Jedi understand a new folder."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from importlib.util import find_spec
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from pacman_engine.agent_api.spelling import Spelling
from pacman_engine.cli import main
from pacman_engine.cli.local.new import STYLES
from scripts.api_stubs import FOLDER, ROOT, StubWriter
from tests.timeouts import LONG_TIMEOUT

ENVIRONMENT = {"PYTHONPATH": str(ROOT)}
# An expression in `chooseAction`, one of its members, and parts of that member's type and help.
MEMBERS = [
    ("gameState", "getLegalActions", "list[str]", "legal actions"),
    ("self", "getFood", "Grid", "food"),
    ("self.getFood(gameState)", "asList", "list[tuple[int, int]]", "cells"),
    ("gameState.generateSuccessor(0, 'Stop').data.layout", "isWall", "bool", "wall"),
    ("gameState.getAgentState(0)", "getDirection", "str", "direction"),
    ("Actions", "getSuccessor", "tuple[float, float]", "position"),
    ("util.Counter()", "argMax", "Any", "largest"),
]
WHOLE_WEIGHTS = """
import util
from baselineTeam import ReflexCaptureAgent

class Mine(ReflexCaptureAgent):
    def getWeights(self, gameState, action):
        counts = [1, 3]
        return {"food": 100, "distance": len(util.nSample(counts, "ab", 2))}
"""


def test_the_stubs_are_up_to_date():
    stored = {path.name: path.read_text("utf-8") for path in FOLDER.glob("*.pyi")}
    assert stored == StubWriter().stubs(), "Run: python -m scripts.api_stubs"


class Probe(NamedTuple):
    """The position of a member's name in the file, counted from 0, and what to expect there."""

    line: int
    column: int
    name: str
    result: str
    help: str


def new_folder(folder: Path, style: str) -> list[Probe]:
    """Create a team whose `chooseAction` starts with the expressions of `MEMBERS`."""
    assert main(["new", str(folder), "--style", style]) == 0
    spelling = Spelling.CAMEL if style == "classic" else Spelling.SNAKE
    lines = (folder / "myTeam.py").read_text().split("\n")
    lines[lines.index("import random")] += (
        "; import util" if style == "classic" else "; from contest import util"
    )
    start = next(number for number, line in enumerate(lines) if " here = " in line)
    probes = []
    for number, (owner, member, result, text) in enumerate(MEMBERS, start):
        before = re.sub(r"\w+", lambda word: spelling.name_of(word[0]), f"        _ = {owner}.")
        lines.insert(number, before + spelling.name_of(member))
        probes.append(Probe(number, len(before), spelling.name_of(member), result, text))
    (folder / "myTeam.py").write_text("\n".join(lines))
    return probes


def pyright(program: str) -> list[str]:
    """Return the command of a bundled program. The package's own launcher asks PyPI for news."""
    return ["node", str(Path(find_spec("pyright").origin).parent / "dist" / program)]


class LanguageServer:
    """A minimal client of pyright's language server."""

    def __init__(self, process: subprocess.Popen[bytes]) -> None:
        self._process = process

    def send(self, **message: Any) -> None:
        data = json.dumps({"jsonrpc": "2.0", **message}).encode()
        self._process.stdin.write(b"Content-Length: %d\r\n\r\n%s" % (len(data), data))
        self._process.stdin.flush()

    def ask(self, method: str, **parameters: Any) -> Any:
        self.send(id="question", method=method, params=parameters)
        while True:
            length = int(self._process.stdout.readline().split()[1])
            self._process.stdout.readline()
            message = json.loads(self._process.stdout.read(length))
            if message.get("id") == "question":
                return message["result"]


@pytest.mark.system
@pytest.mark.parametrize("style", STYLES)
def test_pyright_finds_no_error_in_the_starter_or_the_guides_examples(tmp_path, style):
    folder = tmp_path / "mine"
    new_folder(folder, style)
    if style == "classic":
        guide = (ROOT / "docs" / "getting-started.md").read_text("utf-8")
        for number, code in enumerate(re.findall(r"```python\n(.*?)```", guide, re.DOTALL)):
            (folder / f"example{number}.py").write_text(code)
        (folder / "weights.py").write_text(WHOLE_WEIGHTS)
        assert main(["new", str(folder), "--editor-files"]) == 0
    (folder / "wrong.py").write_text("from myTeam import GameState\nGameState().getFod()\n")
    done = subprocess.run(
        [*pyright("index.js"), "--outputjson", "--pythonpath", sys.executable],
        cwd=folder,
        env=os.environ | ENVIRONMENT,
        capture_output=True,
        timeout=LONG_TIMEOUT,
    )
    found = json.loads(done.stdout)["generalDiagnostics"]
    assert [Path(one["file"]).name for one in found] == ["wrong.py"], found


@pytest.mark.system
@pytest.mark.parametrize("style", STYLES)
def test_pyright_completes_and_explains_the_api(tmp_path, style):
    folder = tmp_path / "mine"
    probes, file = new_folder(folder, style), folder / "myTeam.py"
    with subprocess.Popen(
        [*pyright("langserver.index.js"), "--stdio"],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        env=os.environ | ENVIRONMENT,
    ) as process:
        server, document = LanguageServer(process), {"uri": file.as_uri()}
        folders = [{"uri": folder.as_uri(), "name": "mine"}]
        server.ask("initialize", processId=None, capabilities={}, workspaceFolders=folders)
        server.send(method="initialized", params={})
        opened = {**document, "languageId": "python", "version": 1, "text": file.read_text()}
        server.send(method="textDocument/didOpen", params={"textDocument": opened})
        for probe in probes:
            position = {"line": probe.line, "character": probe.column}
            at = {"textDocument": document, "position": position}
            offered = server.ask("textDocument/completion", **at)["items"]
            assert probe.name in [item["label"] for item in offered]
            shown = server.ask("textDocument/hover", **at)["contents"]["value"]
            assert f"-> {probe.result}" in shown
            assert probe.help in shown


@pytest.mark.system
@pytest.mark.parametrize("style", STYLES)
def test_jedi_completes_and_explains_the_api(monkeypatch, tmp_path, style):
    import jedi

    monkeypatch.setattr(jedi.settings, "cache_directory", str(tmp_path / "cache"))
    folder = tmp_path / "mine"
    probes = new_folder(folder, style)
    script = jedi.Script(
        path=folder / "myTeam.py",
        project=jedi.Project(folder, added_sys_path=[ROOT]),
        environment=jedi.InterpreterEnvironment(),
    )
    for probe in probes:
        offered = {one.name: one for one in script.complete(probe.line + 1, probe.column)}
        assert f"-> {probe.result}" in offered[probe.name].docstring()
        assert probe.help in offered[probe.name].docstring(raw=True)
