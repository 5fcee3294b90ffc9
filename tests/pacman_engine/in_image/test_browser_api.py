"""Tests that the browser's engine API gives the same results as the site and the command line."""

from __future__ import annotations

import base64
import io
import json
import zipfile

import pytest

from pacman_engine.check import check_agent
from pacman_engine.in_image import browser_api
from pacman_engine.layout import load_layout
from pacman_engine.match.digests import evidence_digest
from pacman_engine.runtime import current_image
from pacman_engine.teams.upload.archive import TeamArchive, find_team
from pacman_engine.trials import practice

BOARD = load_layout("glowworm")
MATCH = {"board": BOARD.name, "layout": BOARD.text, "seed": "7", "side": "blue", "opponent": "x"}
SOURCE = b"""\
from captureAgents import CaptureAgent
def createTeam(first, second, isRed):
    return [Late(first), Late(second)]
class Late(CaptureAgent):
    def chooseAction(self, state):
        print("left", state.data.timeleft)
        open("learnt.txt", "w").close()
        return "Stop" if state.data.timeleft > 1180 else max([])
"""
TEAM, GREEDY = TeamArchive({"myTeam.py": SOURCE}, "myTeam.py"), find_team("greedy")


def send_request(do, files, updates=None, **more):
    """Send a request and return the reply after a JSON round trip.

    Intermediate updates are appended to the list `updates`, if one is given.
    """
    question = {"do": do, "name": "agent.zip", "main": "", "image": current_image().sha256, **more}
    slot = browser_api.RequestIO(
        files.__getitem__, ([] if updates is None else updates).append, lambda share: None
    )
    return json.loads(json.dumps(browser_api.handle_request(question, slot)))


def play(updates=None, opponent=GREEDY):
    files = {"upload": TEAM.to_zip(), "opponent": opponent.to_zip() if opponent else b""}
    return send_request("play", files, updates, match=MATCH)


def prove(replay, red=GREEDY, agents=True):
    files = {"red": red.to_zip(), "blue": TEAM.to_zip()}
    return send_request("prove", files, replay=replay, agents=agents)["difference"]


def zipped(files):
    with zipfile.ZipFile(buffer := io.BytesIO(), "w") as archive:
        for name, data in files.items():
            archive.writestr(name, data)
    return {"upload": buffer.getvalue()}


def test_live_updates_do_not_change_the_match(monkeypatch):
    throttled = play()
    monkeypatch.setattr(practice, "_MIN_UPDATE_INTERVAL", 0)
    monkeypatch.setattr(practice, "_MAX_UPDATE_FRACTION", 1e9)
    assert play(updates := []) == throttled
    assert [part["film"]["moves"] for part in updates] == list(
        range(throttled["film"]["moves"] + 1)
    )
    assert {part["film"]["end"]["winner"] for part in updates} == {""}
    assert len(updates[8]["notes"]["blue"]["calls"]) == 4


def test_the_author_gets_fault_details_but_not_the_opponents_debug_log():
    played = play()
    assert played["film"]["end"]["winner"] == "red"
    assert played["fault"]["traceback"][-1]["line"] == 8
    assert "[empty-list]" in played["fault"]["hint"]
    assert "learnt.txt" in played["warnings"][0]
    assert played["warnings"][0].endswith("[files-not-saved]")
    assert list(played["notes"]) == ["blue"]
    assert list(play(opponent=None)["notes"]) == ["red", "blue"]


def test_the_browser_check_matches_the_site_check():
    files = {"upload": TEAM.to_zip(), "opponent": find_team("baseline").to_zip()}
    report = send_request("check", files, layouts=[[BOARD.name, BOARD.text]])
    assert report["verdict"] == "rejected"
    assert report == check_agent(TEAM, backend="wasm", layouts=[BOARD])


def test_a_zip_is_opened_as_an_upload_is():
    files = {"team/myTeam.py": SOURCE.decode().encode("utf-16"), "team/.DS_Store": b"x"}
    ((name, content),) = send_request("open", zipped(files))["files"]
    assert (name, base64.b64decode(content)) == ("myTeam.py", SOURCE)
    two = zipped({"a.py": SOURCE, "b.py": SOURCE + b"\n"})
    assert send_request("open", two)["choices"] == ["a.py", "b.py"]
    assert send_request("open", two, main="b.py")["main"] == "b.py"


def test_a_genuine_match_verifies_only_with_its_own_agents():
    replay = play()["replay"]
    assert prove(replay) is None
    assert "does not match the code that played" in prove(replay, red=TEAM)


@pytest.mark.parametrize("agents", [False, True])
def test_a_wrong_score_is_detected_with_and_without_agents(agents):
    assert "the replay records 9" in prove({**play()["replay"], "score": 9}, agents=agents)


def test_a_match_with_another_fuel_table_is_verified_with_a_note():
    replay = play()["replay"]
    evidence = replay["evidence"]
    files = {"red": GREEDY.to_zip(), "blue": TEAM.to_zip()}
    assert send_request("prove", files, replay=replay, agents=True) == {"difference": None}
    evidence["runtime"]["wasmtime"] = "1.2.3"
    evidence["evidence_digest"] = evidence_digest(
        replay,
        runtime=evidence["runtime"],
        archives=evidence["archives"],
        fuel=evidence["fuel"]["moves"],
    )
    reply = send_request("prove", files, replay=replay, agents=True)
    assert reply["difference"] is None
    assert "1.2.3" in reply["note"]


def test_a_swapped_team_is_detected_only_by_rerunning_the_agents():
    replay, other = play()["replay"], find_team("wanderer")
    evidence = replay["evidence"]
    evidence["archives"][0] = other.sha256
    evidence["evidence_digest"] = evidence_digest(
        replay,
        runtime=evidence["runtime"],
        archives=evidence["archives"],
        fuel=evidence["fuel"]["moves"],
    )
    assert prove(replay, other, agents=False) is None
    assert prove(replay, other).startswith("Agent 0 used")
