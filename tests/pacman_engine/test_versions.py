"""Matches of older engine versions: played in their images, by what the host kept to then."""

from __future__ import annotations

import dataclasses
import json
import shutil

import pytest

from pacman_engine import ENGINE_VERSION, versions
from pacman_engine.cli import main
from pacman_engine.job import JobError, check_result, job_spec, play_job
from pacman_engine.runtime import current_image
from pacman_engine.teams.upload.archive import TeamArchive
from pacman_engine.versions import VERSIONS, Version, version_of
from pymw_bridge.interpreter import wasm
from pymw_bridge.interpreter.images import ImageStore
from pymw_bridge.interpreter.labels import labelled
from pymw_bridge.interpreter.metering import Metering
from tests.pacman_engine.test_job import LAYOUTS

CLOCK = b"""\
import time
from baselineTeam import createTeam as baseline
room = len(bytearray(100_000_000))
def createTeam(*arguments, **options):
    for _ in range(1000):
        time.monotonic()
    return baseline(*arguments, **options)
"""


@pytest.fixture(scope="module")
def old(tmp_path_factory):
    """Today's image as one of the version "old"."""
    folder = tmp_path_factory.mktemp("images")
    image = current_image()
    made = ImageStore(folder).keep(labelled(image.read(), "pacman_engine old"))
    code = wasm._code_path(made)
    code.parent.mkdir(mode=0o700)
    shutil.copy(wasm._code_path(image), code)  # the label is no code
    return made


@pytest.fixture
def here(tmp_path, monkeypatch, old):
    """A machine with this image only, where the archive of a team lies."""
    monkeypatch.setenv("IMAGES_DIR", str(old.path.parent))
    monkeypatch.chdir(tmp_path)
    team = TeamArchive({"team.py": CLOCK}, "team.py")
    (tmp_path / f"{team.sha256}.zip").write_bytes(team.to_zip())
    return team


def keep(monkeypatch, **changes):
    """Let this engine play the version "old", which differs from today's in this."""
    version = dataclasses.replace(VERSIONS[ENGINE_VERSION], **changes)
    monkeypatch.setitem(versions.VERSIONS, "old", version)


def spec_of(team, image):
    side = {"name": "team", "sha256": team.sha256}
    return job_spec(
        tournament="t",
        job="j",
        red=side,
        blue=side,
        layouts=LAYOUTS,
        length=2,
        secret="s",
        image=image.sha256,
    )


@pytest.mark.slow
def test_a_match_of_an_older_version_is_played_by_what_held_then(here, old, monkeypatch):
    keep(monkeypatch)
    spec = spec_of(here, old)
    usual = play_job(spec)
    keep(monkeypatch, metering=Metering(host_call=1_100_000))
    dear = play_job(spec)
    used = [result["matches"][0]["fuel"]["startup"][0] for result in (usual, dear)]
    assert used[1] - used[0] >= 1000 * 1_000_000
    keep(monkeypatch, memory=100_000_000)
    narrow = play_job(spec)["matches"][0]
    assert narrow["logs"]["red"]["fault"]["message"].startswith("MemoryError")


@pytest.mark.slow
def test_its_result_names_the_version_that_it_is_pinned_to(here, old, monkeypatch):
    keep(monkeypatch)
    spec = spec_of(here, old)
    result = play_job(spec)
    assert check_result(spec, result) == []
    replay = result["matches"][0]["replay"]
    told = (result["engine_version"], replay["engine_version"])
    assert (*told, replay["evidence"]["runtime"]["engine_version"]) == ("old", "old", "old")


@pytest.mark.slow
def test_its_replay_is_proved_with_the_agents_by_engines_that_know_the_version(
    here, old, monkeypatch, capsys
):
    keep(monkeypatch)
    (replay,) = [m["replay"] for m in play_job(spec_of(here, old))["matches"]][:1]
    with open("r.json", "w") as file:
        json.dump(replay, file)
    again = ["verify", "--replay-agents", "--archives", ".", "r.json"]
    assert main(again) == 0
    monkeypatch.delitem(versions.VERSIONS, "old")
    assert main(again) == 1
    assert "needs engine version 'old'" in capsys.readouterr().out


def test_a_job_is_not_played_in_an_image_of_another_version(here, old, monkeypatch):
    keep(monkeypatch)
    spec = spec_of(here, old)
    with pytest.raises(JobError, match="contains version 'old'"):
        play_job({**spec, "engine_version": ENGINE_VERSION})
    with pytest.raises(JobError, match="needs engine_version"):
        play_job({**spec, "engine_version": "older"})


def test_outside_the_sandbox_only_this_version_is_played(here, monkeypatch):
    keep(monkeypatch)
    side = {"name": "team", "sha256": here.sha256}
    spec = job_spec(
        tournament="t", job="j", red=side, blue=side, layouts=LAYOUTS, secret="s", backend="none"
    )
    with pytest.raises(JobError, match="needs engine_version 'old'"):
        play_job({**spec, "engine_version": "old"})


def test_images_are_listed_with_their_versions(here, old, monkeypatch, capsys):
    ImageStore(old.path.parent).keep(b"\0asm of 0.1.0, which had no labels")
    assert main(["image", "list"]) == 0
    lines = capsys.readouterr().out.splitlines()
    assert sorted(line.split("MB  ")[1] for line in lines) == ["engine 1", "engine old, compiled"]


def test_an_image_of_this_engine_says_so():
    assert version_of(current_image()) == ENGINE_VERSION


def test_who_changes_what_holds_for_an_image_gives_the_engine_a_new_version_and_keeps_the_former():
    costs = Metering(100_000, 10_000, 10, 65_536, 65_536)
    assert {
        "1": Version(protocol=2, memory=268_435_456, metering=costs, tells_memory=False),
        "2": Version(protocol=3, memory=268_435_456, metering=costs),
        "3": Version(protocol=3, memory=268_435_456, metering=costs),
    } == VERSIONS
