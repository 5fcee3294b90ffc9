"""Tests that the referee inside an image gives exactly the engine's results, including fuel."""

from __future__ import annotations

import json
from functools import partial

import pytest

from pacman_engine.job import job_spec, play_job
from pacman_engine.layout import Layout
from pacman_engine.rules import Rules
from pacman_engine.rules.options import PRESETS
from pacman_engine.runtime import current_image
from pacman_engine.teams.library import sha256_of
from pymw_bridge.boinc.task_documents import WorkunitDocument, read_output
from pymw_bridge.interpreter.constants import WASMTIME
from tests import course_teams
from tests.packaging.host import native_host
from tests.packaging.host.browser_host import IN_BROWSERS, Host
from tests.pacman_engine.in_image import sandbox_runtime
from tests.pacman_engine.in_image.test_browser_api import zipped
from tests.pacman_engine.job.test_job import LAYOUTS

PRINTING_TEAM = b"""\
import sys, time
from captureAgents import CaptureAgent

def createTeam(first, second, isRed):
    return [Talker(first), Talker(second)]

class Talker(CaptureAgent):
    moves = 0
    def chooseAction(self, gameState):
        self.moves += 1
        print(self.index, time.time(), "\\xdf" * (self.moves == 2) * 300_000)
        print("a warning", file=sys.stderr)
        return gameState.getLegalActions(self.index)[0]
"""
HOSTILE_TEAM = (
    PRINTING_TEAM
    + b"""\

class Digger(Talker):
    def chooseAction(self, gameState):
        if self.moves == 3 and gameState.hasWall(3, 2):
            import guest_entry
            guest_entry.answer = lambda request: chr(128512) + "x" * 20_000_000
        elif self.moves == 3:
            import wit_world
            wit_world.file_read("task")
        return super().chooseAction(gameState)

Talker = Digger
"""
)


ALL, VISIBLE = b"self.getOpponents(state)", b"[(self.index + 2) % 4]"
"""The agents that the minimax team simulates, and a choice that needs no full sight."""
ARENA = Layout.parse(
    """\
%%%%%%%%%%%%
%3 ..o ...4%
%1... o.. 2%
%%%%%%%%%%%%
""",
    "arena",
)


def write_task(folder, sources, library=None, **settings):
    """Fill a BOINC working directory with a task, and return the job's spec."""
    teams = [course_teams.team(source) for source in sources]
    red, blue = ({"name": f"team {n}", "sha256": t.sha256} for n, t in enumerate(teams))
    image = current_image().sha256
    spec = job_spec(
        tournament="t", job="j", red=red, blue=blue, secret="s", image=image,
        library=sha256_of(library), **settings,
    )  # fmt: skip
    archives = [*teams, *filter(None, [library])]
    names = {f"in_{n}": f"{one.sha256}.zip" for n, one in enumerate(archives)}
    for (open_name, name), one in zip(names.items(), archives, strict=True):
        (folder / open_name).write_bytes(one.to_zip())
        (folder / name).write_bytes(one.to_zip())
    document = WorkunitDocument(
        "pacman_engine.job:play_job", args=[spec], files=names, image=image, wasmtime=WASMTIME
    )
    (folder / "task").write_bytes(document.dump())
    return spec


@pytest.fixture(scope="module")
def slot(tmp_path_factory):
    """Return a BOINC working directory with a task, whose spec is also in `spec.json`."""
    folder = tmp_path_factory.mktemp("slot")
    spec = write_task(folder, (PRINTING_TEAM, HOSTILE_TEAM), layouts=LAYOUTS, length=14)
    (folder / "spec.json").write_text(json.dumps(spec))
    return folder


def without_seconds(result):
    return {**result, "matches": [{**match, "seconds": 0} for match in result["matches"]]}


@pytest.fixture(params=["python", "native", *IN_BROWSERS])
def host_of(request, tab_in):
    """Provide `host_of(slot, image)`, which creates a Python, C or browser runner for the task."""
    ours = {"python": sandbox_runtime.Host, "native": native_host.Host}
    return ours.get(request.param) or partial(Host, tab_in(request.param))


def test_a_job_gives_the_same_result_apart_from_timing(slot, host_of, monkeypatch):
    host = host_of(slot, current_image())
    status, output = host.run()
    assert status == "done", output
    monkeypatch.chdir(slot)
    expected = play_job(json.loads((slot / "spec.json").read_text()))
    assert without_seconds(read_output(output, 10**8).value) == without_seconds(expected)
    logs = expected["matches"][0]["logs"]
    assert "bytes left out" in json.dumps(logs["red"])
    assert "It reached for file-read" in logs["blue"]["fault"]["message"]
    assert "a reply of 20000001 characters" in json.dumps(expected)
    assert host.shares == sorted(host.shares)
    assert len(json.loads(host.checkpoint)["matches"]) == 3


@pytest.mark.parametrize("rules", PRESETS)
def test_all_hosts_agree_under_every_preset(rules, host_of, tmp_path, monkeypatch):
    sees_all = Rules.named(rules).sight == "all"
    first = course_teams.MINIMAX if sees_all else course_teams.MINIMAX.replace(ALL, VISIBLE)
    spec = write_task(
        tmp_path, (first, course_teams.ROUTES), course_teams.SMALL_LIBRARY,
        rules=rules, layouts=[ARENA], repeat_layout=True, length=48,
    )  # fmt: skip
    status, output = host_of(tmp_path, current_image()).run()
    assert status == "done", output
    monkeypatch.chdir(tmp_path)
    expected = play_job(spec)
    assert without_seconds(read_output(output, 10**8).value) == without_seconds(expected)
    assert [match["faults"] for match in expected["matches"]] == [[]] * 3
    assert any(match["score"] for match in expected["matches"])


def test_an_unsupported_function_is_rejected(host_of, tmp_path):
    (tmp_path / "task").write_bytes(WorkunitDocument("os:system", args=["true"]).dump())
    status, why = host_of(tmp_path, current_image()).run()
    assert (status, why) == ("refused", b"This program does not support the function os:system.")


def test_a_zip_with_windows_file_names_opens_inside_the_image(tab):
    files = {"myTeam.py": PRINTING_TEAM, "gr_n.py": b""}
    upload = zipped(files)["upload"].replace(b"gr_n", "grün".encode("cp850"))
    question = json.dumps({"do": "open", "name": "a.zip", "main": ""}).encode()
    outcome = tab.run([current_image()], "question", {"question": question, "upload": upload})
    assert [name for name, _ in json.loads(outcome["rest"])["files"]] == ["grün.py", "myTeam.py"]
