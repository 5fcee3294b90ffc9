"""Tests that matches of older engine versions run in their own images, with their own limits."""

from __future__ import annotations

import dataclasses
import json
import shutil

import pytest

from pacman_engine import ENGINE_VERSION
from pacman_engine.cli import main
from pacman_engine.job import JobError, check_result, job_spec, play_job
from pacman_engine.runtime import current_image, versions
from pacman_engine.runtime.versions import VERSIONS, Version, version_of
from pacman_engine.teams.upload.archive import TeamArchive
from pymw_bridge.interpreter import wasm
from pymw_bridge.interpreter.images import ImageStore
from pymw_bridge.interpreter.labels import with_label
from pymw_bridge.interpreter.metering import Metering
from tests.pacman_engine.job.test_job import LAYOUTS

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
    """Return a copy of the current runtime image that is labelled as engine version "old"."""
    folder = tmp_path_factory.mktemp("images")
    image = current_image()
    made = ImageStore(folder).keep(with_label(image.read(), "pacman_engine old"))
    code = wasm._code_path(made)
    code.parent.mkdir(mode=0o700)
    shutil.copy(wasm._code_path(image), code)  # The label does not change the compiled code.
    return made


@pytest.fixture
def here(tmp_path, monkeypatch, old):
    """Make the "old" runtime image the only one available, store a team's zip and
    return the team.
    """
    monkeypatch.setenv("IMAGES_DIR", str(old.path.parent))
    monkeypatch.chdir(tmp_path)
    team = TeamArchive({"team.py": CLOCK}, "team.py")
    (tmp_path / f"{team.sha256}.zip").write_bytes(team.to_zip())
    return team


def register_old_version(monkeypatch, **changes):
    """Register engine version "old", which differs from the current version by `changes`."""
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


def test_an_older_version_uses_its_own_metering_and_memory_limit(here, old, monkeypatch):
    register_old_version(monkeypatch)
    spec = spec_of(here, old)
    usual = play_job(spec)
    register_old_version(monkeypatch, metering=Metering(host_call=1_100_000))
    expensive = play_job(spec)
    used = [result["matches"][0]["fuel"]["startup"][0] for result in (usual, expensive)]
    assert used[1] - used[0] >= 1000 * 1_000_000
    register_old_version(monkeypatch, memory=100_000_000)
    low_memory = play_job(spec)["matches"][0]
    assert low_memory["logs"]["red"]["fault"]["message"].startswith("MemoryError")


def test_a_result_records_its_pinned_engine_version(here, old, monkeypatch):
    register_old_version(monkeypatch)
    spec = spec_of(here, old)
    result = play_job(spec)
    assert check_result(spec, result) == []
    replay = result["matches"][0]["replay"]
    recorded = (result["engine_version"], replay["engine_version"])
    assert (*recorded, replay["evidence"]["runtime"]["engine_version"]) == ("old", "old", "old")


def test_a_rerun_requires_an_engine_that_supports_the_version(here, old, monkeypatch, capsys):
    register_old_version(monkeypatch)
    (replay,) = [m["replay"] for m in play_job(spec_of(here, old))["matches"]][:1]
    with open("r.json", "w") as file:
        json.dump(replay, file)
    again = ["verify", "--replay-agents", "--archives", ".", "r.json"]
    assert main(again) == 0
    monkeypatch.delitem(versions.VERSIONS, "old")
    assert main(again) == 1
    assert "needs engine version 'old'" in capsys.readouterr().out


def test_a_job_is_not_played_in_an_image_of_another_version(here, old, monkeypatch):
    register_old_version(monkeypatch)
    spec = spec_of(here, old)
    with pytest.raises(JobError, match="contains version 'old'"):
        play_job({**spec, "engine_version": ENGINE_VERSION})
    with pytest.raises(JobError, match="needs engine_version"):
        play_job({**spec, "engine_version": "older"})


def test_outside_the_sandbox_only_this_version_is_played(here, monkeypatch):
    register_old_version(monkeypatch)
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


def test_the_current_image_reports_the_current_engine_version():
    assert version_of(current_image()) == ENGINE_VERSION


def test_the_parameters_of_released_engine_versions_never_change():
    costs = Metering(100_000, 10_000, 10, 65_536, 65_536)
    assert {
        "1": Version(protocol=2, memory=268_435_456, metering=costs, reports_memory_faults=False),
        "2": Version(protocol=3, memory=268_435_456, metering=costs),
        "3": Version(protocol=3, memory=268_435_456, metering=costs),
    } == VERSIONS
