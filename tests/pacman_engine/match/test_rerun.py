"""Tests for `verify --replay-agents`, which re-runs the agents to confirm a recorded match."""

from __future__ import annotations

import copy
import json
import re
import shutil

import pytest

from pacman_engine.agents import team_names, team_path
from pacman_engine.match.digests import digest, evidence_digest
from pacman_engine.match.fuel import fuel_document
from pacman_engine.match.replay import LETTERS, ReplayError, play_through, resimulate
from pacman_engine.rules import legal_actions
from pacman_engine.runtime import WASMTIME_VERSION, current_image
from pacman_engine.teams.earlier_teams import earlier_teams
from pacman_engine.teams.upload.archive import builtin_team, find_team
from tests.pacman_engine.cli.cli_runner import run

SHORT = ["--layout", "glowworm", "--length", "40", "--seed", "abc"]
TEAMS = ["--red", "wanderer", "--blue", "greedy"]


@pytest.fixture(autouse=True)
def _here(monkeypatch, tmp_path):
    monkeypatch.setenv("ALLOW_LIGHT_ISOLATION", "1")
    monkeypatch.chdir(tmp_path)


def play_and_save(folder, sandbox="none", *, teams=TEAMS, name="r.json"):
    """Play a match in `sandbox`, save the replay under `name` and return the replay."""
    assert run("play", *teams, *SHORT, "--sandbox", sandbox, "--replay", name) == 0
    return json.loads((folder / name).read_text())


def with_valid_digests(replay):
    """Recompute both digests of a replay, as a forger would, and return the replay."""
    evidence = replay["evidence"]
    replay["digest"] = digest(replay)
    evidence["evidence_digest"] = evidence_digest(
        replay,
        runtime=evidence["runtime"],
        archives=evidence["archives"],
        fuel=evidence["fuel"]["moves"] if evidence["fuel"] else [],
    )
    return replay


def write_replay(folder, replay, name="forged.json"):
    (folder / name).write_text(json.dumps(replay))
    return name


def with_another_last_move(replay):
    """Return a forged but legal replay with a different last move and a matching score."""
    *_, state, _ = play_through(replay)
    agent = (replay["starter"] + len(replay["moves"]) - 1) % 4
    for action in legal_actions(state, agent):
        forged = copy.deepcopy(replay)
        forged["moves"] = replay["moves"][:-1] + LETTERS[action]
        if forged["moves"] == replay["moves"]:
            continue
        try:
            forged["score"] = resimulate(forged).score
        except ReplayError:  # This move would change how the match ends.
            continue
        return with_valid_digests(forged)
    raise AssertionError("There is no other legal last move.")


def rerun(*arguments):
    return run("verify", "--replay-agents", *arguments)


def sandbox_options(sandbox):
    return ["--sandbox", "none"] if sandbox == "none" else []


SANDBOXES = pytest.mark.parametrize("sandbox", ["none", "process", "wasm"])


@SANDBOXES
def test_a_genuine_match_is_verified(tmp_path, capsys, sandbox):
    replay = play_and_save(tmp_path, sandbox)
    assert rerun(*sandbox_options(sandbox), "r.json") == 0
    out = capsys.readouterr().out
    assert "verified by re-running the agents" in out
    assert replay["evidence"]["evidence_digest"] in out


@SANDBOXES
def test_the_first_differing_move_is_reported(tmp_path, capsys, sandbox):
    replay = play_and_save(tmp_path, sandbox)
    forged = write_replay(tmp_path, with_another_last_move(replay))
    assert run("verify", forged) == 0  # The match is legal, so only a re-run detects the forgery.
    assert rerun(*sandbox_options(sandbox), forged) == 1
    agent = (replay["starter"] + 39) % 4
    assert f"Move 39 (agent {agent}) is {replay['moves'][-1]} in the re-run, but the replay" in (
        capsys.readouterr().out
    )


def test_another_team_is_refused_with_both_digests(tmp_path, capsys):
    replay = play_and_save(tmp_path)
    assert rerun("--sandbox", "none", "--red", "baseline", "r.json") == 1
    out = capsys.readouterr().out
    assert find_team("baseline").sha256 in out
    assert replay["evidence"]["archives"][0] in out


def test_the_right_teams_can_be_given(tmp_path):
    play_and_save(tmp_path)
    assert rerun("--sandbox", "none", *TEAMS, "r.json") == 0


@pytest.mark.parametrize("canonical", [True, False], ids=["as kept", "as uploaded"])
def test_archives_are_found_in_a_folder_by_their_digest(tmp_path, canonical):
    home = tmp_path / "mine"
    home.mkdir()
    shutil.copy(team_path("wanderer"), home / "myTeam.py")
    play_and_save(tmp_path, teams=["--red", str(home), "--blue", "greedy"])
    assert rerun("--sandbox", "none", "r.json") == 2
    store = tmp_path / "store"
    store.mkdir()
    (store / "broken.zip").write_bytes(b"PK\x03\x04 no zip")
    if canonical:
        (store / "x.zip").write_bytes(find_team(str(home)).to_zip())
    else:
        shutil.make_archive(str(store / "x"), "zip", home)
    assert rerun("--sandbox", "none", "--archives", str(store), "r.json") == 0


def test_a_missing_archive_is_reported_with_its_digest(tmp_path, capsys):
    replay = play_and_save(tmp_path)
    replay["evidence"]["archives"][1] = "f" * 64
    forged = write_replay(tmp_path, with_valid_digests(replay))
    assert rerun("--sandbox", "none", "--archives", str(tmp_path), forged) == 2
    assert "blue team's archive (SHA-256 " + "f" * 64 in capsys.readouterr().err


def test_a_built_in_team_of_an_earlier_release_is_still_found(tmp_path):
    earlier = next(team for team in earlier_teams() if team.sha256.startswith("a305818e"))
    assert earlier.sha256 != find_team("wanderer").sha256
    (tmp_path / "old.zip").write_bytes(earlier.to_zip())
    play_and_save(tmp_path, teams=["--red", "old.zip", "--blue", "greedy"])
    assert rerun("--sandbox", "none", "r.json") == 0
    assert rerun("--sandbox", "none", "--red", "wanderer", "r.json") == 0
    assert rerun("--sandbox", "none", "--red", "baseline", "r.json") == 1


RELEASED = {
    "baseline": "78cb2edf 768caa27",
    "capsule_hunter": "7705cb12 86f74797 15bf5843",
    "crasher": "09889f77 23c71162",
    "greedy": "91fd1bae da8c8914 61a5368d",
    "homebound": "0dc753c8 9eb6c7ab 4889680b",
    "pathfinder": "d7831c0f 8db034ca aba6213e",
    "rulebreaker": "81ca1938 07818940",
    "sentinels": "71868369 121ce652",
    "sleeper": "b87c3770 420c7527",
    "tactician": "bc3aa40b d6747c7e c21947ce",
    "wanderer": "a305818e 16822b4e",
    "courier": "7473604e",
    "forager": "6c98fe71",
    "gatekeeper": "3a694f5d",
    "marauder": "b5439528",
    "navigator": "81bbce59",
}


def test_every_released_version_of_a_built_in_team_is_still_available():
    """After editing a built-in team, archive the old version and add the new one to this list."""
    for name in team_names():
        known = {team.sha256[:8] for team in (builtin_team(name), *earlier_teams(name))}
        assert known == set(RELEASED[name].split()), name


def test_team_options_are_used_in_the_rerun(tmp_path):
    teams = ["--red", "crasher", "--blue", "greedy", "--red-opts", "after=2"]
    replay = play_and_save(tmp_path, teams=teams)
    assert replay["evidence"]["options"] == [{"after": "2"}, {}]
    assert rerun("--sandbox", "none", "r.json") == 0
    replay["evidence"]["options"][0]["after"] = "3"
    assert rerun("--sandbox", "none", write_replay(tmp_path, replay)) == 1


def test_a_forged_fault_is_detected(tmp_path, capsys):
    forged = play_and_save(tmp_path)
    agent = (forged["starter"] + 20) % 4
    guilty = {"team": ("red", "blue")[agent % 2], "agent": agent, "move": 20, "kind": "crash"}
    forged |= {"moves": forged["moves"][:20], "end": "fault", "faults": [guilty]}
    forged["score"] = resimulate(forged).score
    name = write_replay(tmp_path, with_valid_digests(forged))
    assert run("verify", name) == 0
    assert rerun("--sandbox", "none", name) == 1
    assert "after 40 moves, but the replay has 20." in capsys.readouterr().out


def test_a_replay_cannot_disable_the_sandbox_by_itself(tmp_path, capsys):
    (tmp_path / "mine.py").write_text(
        f"open({str(tmp_path / 'ran')!r}, 'w').close()\nfrom baselineTeam import createTeam\n"
    )
    play_and_save(tmp_path, teams=["--red", "mine.py", "--blue", "greedy"])
    (tmp_path / "ran").unlink()
    assert rerun("--red", "mine.py", "r.json") == 2
    assert "--sandbox none" in capsys.readouterr().err
    assert not (tmp_path / "ran").exists()


def test_a_replay_without_evidence_cannot_be_rerun(tmp_path, capsys):
    replay = play_and_save(tmp_path)
    del replay["evidence"]
    name = write_replay(tmp_path, replay)
    assert run("verify", name) == 0
    assert rerun(name) == 2
    assert "has no evidence" in capsys.readouterr().err


@pytest.mark.parametrize("option", ["--red", "--blue", "--archives", "--image", "--sandbox"])
def test_rerun_options_require_the_replay_agents_flag(tmp_path, capsys, option):
    assert run("verify", option, "none", "r.json") == 2
    assert "--replay-agents" in capsys.readouterr().err


def test_a_match_of_another_engine_names_the_version_it_needs(tmp_path, capsys):
    replay = play_and_save(tmp_path)
    replay["engine_version"] = replay["evidence"]["runtime"]["engine_version"] = "77"
    assert rerun("--sandbox", "none", write_replay(tmp_path, with_valid_digests(replay))) == 1
    assert "needs engine version '77'" in capsys.readouterr().out


# --- In the wasm sandbox, where time is measured in fuel ---


@pytest.fixture(scope="module")
def image():
    return current_image()


@pytest.fixture
def replay(tmp_path, image):
    return play_and_save(tmp_path, "wasm")


def test_the_result_of_play_names_image_wasmtime_and_fuel(capsys, image):
    arguments = ["play", *TEAMS, *SHORT, "--sandbox", "wasm", "--json", "-"]
    assert run(*arguments) == 0
    result = json.loads(capsys.readouterr().out)
    assert result["backend"] == "wasm"
    assert (result["image"], result["wasmtime"]) == (image.sha256, WASMTIME_VERSION)
    assert len(result["fuel"]["moves"]) == result["moves"]
    assert run(*arguments, "--image", image.sha256[:12]) == 0
    same = json.loads(capsys.readouterr().out)
    assert {**same, "seconds": 0} == {**result, "seconds": 0}


def test_an_image_can_be_a_file_that_is_not_in_the_store(tmp_path, capsys, monkeypatch, image):
    shutil.copy(image.path, tmp_path / "theirs.wasm")
    arguments = ["play", *TEAMS, *SHORT, "--sandbox", "wasm", "--json", "-"]
    assert run(*arguments, "--image", "theirs.wasm") == 0
    assert json.loads(capsys.readouterr().out)["image"] == image.sha256


def test_forged_fuel_is_reported_with_its_move(tmp_path, capsys, replay):
    fuel = replay["evidence"]["fuel"]
    actual = fuel["moves"][17]
    fuel["moves"][17] += 1
    replay["evidence"]["fuel"] = fuel_document(fuel["startup"], fuel["moves"], replay["starter"])
    forged = write_replay(tmp_path, with_valid_digests(replay))
    assert run("verify", forged) == 0
    assert rerun(forged) == 1
    agent = (replay["starter"] + 17) % 4
    expected = (
        f"Move 17 (agent {agent}) used {actual} units of fuel in the re-run, "
        f"but the replay records {actual + 1}."
    )
    assert expected in capsys.readouterr().out


def test_forged_start_up_fuel_is_detected_although_no_digest_covers_it(tmp_path, capsys, replay):
    fuel = replay["evidence"]["fuel"]
    fuel["startup"][2] -= 1
    replay["evidence"]["fuel"] = fuel_document(fuel["startup"], fuel["moves"], replay["starter"])
    assert rerun(write_replay(tmp_path, replay)) == 1
    assert "Agent 2 used" in capsys.readouterr().out


def test_the_image_that_a_match_needs_is_named(tmp_path, capsys, replay):
    replay["evidence"]["runtime"]["image"] = missing = "0123456789abcdef" * 4
    assert rerun(write_replay(tmp_path, with_valid_digests(replay))) == 1
    assert missing in capsys.readouterr().out


def with_another_fuel_table(replay):
    fuel, starter = replay["evidence"]["fuel"], replay["starter"]
    startup, moves = ([count + 5 for count in fuel[name]] for name in ("startup", "moves"))
    replay["evidence"]["fuel"] = fuel_document(startup, moves, starter)
    replay["evidence"]["runtime"]["wasmtime"] = "1.2.3"
    return with_valid_digests(replay)


def test_a_match_with_another_fuel_table_is_verified_by_its_moves(tmp_path, capsys, replay):
    assert rerun(write_replay(tmp_path, with_another_fuel_table(replay))) == 0
    out = capsys.readouterr().out
    assert "verified by re-running the agents" in out
    assert re.search(r"Fuel could not be compared.*1\.2\.3", out)
    assert replay["evidence"]["evidence_digest"] not in out


def test_another_fuel_table_does_not_hide_a_forged_move(tmp_path, capsys, replay):
    forged = with_another_fuel_table(with_another_last_move(replay))
    assert rerun(write_replay(tmp_path, forged)) == 1
    out = capsys.readouterr().out
    assert f"Move {len(replay['moves']) - 1} " in out
    assert "Fuel could not be compared" in out


def test_a_different_image_is_rejected(tmp_path, capsys, replay, image):
    other = tmp_path / "other.wasm"
    # An extra custom section changes the image's digest but not the program.
    other.write_bytes(image.path.read_bytes() + b"\x00\x02\x01x")
    arguments = ["--image", str(other), "r.json"]
    assert rerun(*arguments) == 1
    assert image.sha256 in capsys.readouterr().out
    assert rerun("--image", str(image.path), "r.json") == 0


def test_a_different_sandbox_is_rejected(capsys, replay):
    assert rerun("--sandbox", "none", "r.json") == 2
    assert "--sandbox wasm" in capsys.readouterr().err
