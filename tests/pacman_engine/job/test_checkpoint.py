"""Tests that an interrupted job resumes after its last finished match, with the same result."""

from __future__ import annotations

import copy
import json

import pytest

from pacman_engine.job import check_result, play_job

from .fake_metering import metered, metered_spec
from .test_job import folder, spec_of

__all__ = ["folder"]  # Fixture that provides the teams' archives.


class MemoryCheckpoint:
    """An in-memory checkpoint, serialised as JSON like a checkpoint file.

    To simulate a killed process, save number `stop_after` raises `KeyboardInterrupt`.
    """

    def __init__(self, value=None, stop_after=None):
        self.text = json.dumps(value)
        self.saves = 0
        self._stop_after = stop_after

    def load(self):
        return json.loads(self.text)

    def save(self, value):
        self.text = json.dumps(value)
        self.saves += 1
        if self.saves == self._stop_after:
            raise KeyboardInterrupt


@pytest.fixture(scope="module")
def spec():
    spec = metered_spec(spec_of(length=20))
    spec["teams"][1]["options"]["after"] = "3"  # Number of moves before the team crashes.
    return spec


@pytest.fixture(scope="module")
def playing(folder):
    with pytest.MonkeyPatch.context() as patch:
        patch.chdir(folder)
        metered(patch)
        yield


@pytest.fixture(scope="module")
def whole(playing, spec):
    return play_job(spec)


def digests(result):
    return [match["evidence_digest"] for match in result["matches"]]


@pytest.mark.parametrize("after", [1, 2, 3])
def test_a_restarted_job_resumes_and_gives_the_same_digests(whole, spec, after):
    checkpoint = MemoryCheckpoint(stop_after=after)
    with pytest.raises(KeyboardInterrupt):
        play_job(spec, checkpoint=checkpoint)
    rest = MemoryCheckpoint(checkpoint.load())
    shares = []
    result = play_job(spec, checkpoint=rest, progress=shares.append)
    assert rest.saves == 3 - after  # Finished matches are not played again.
    assert all(share >= after / 3 for share in shares)
    assert digests(result) == digests(whole)
    assert check_result(spec, result) == []


def test_a_checkpoint_contains_the_same_matches_as_the_result(whole, spec):
    checkpoint = MemoryCheckpoint()
    result = play_job(spec, checkpoint=checkpoint)
    assert checkpoint.load()["matches"] == result["matches"]


def corruptions():
    def other_spec(value):
        value["spec"] = "0" * 64

    def no_list(value):
        value["matches"] = {"0": value["matches"][0]}

    def too_many(value):
        value["matches"] *= 2

    def forged(value):
        value["matches"][0]["score"] += 1

    def moved(value):
        value["matches"].reverse()

    def odd_match(value):
        value["matches"][0] = None

    def other_format(value):
        value["format"] = "pacman-checkpoint/0"

    def more(value):
        value["more"] = 1

    return [other_spec, no_list, too_many, forged, moved, odd_match, other_format, more]


@pytest.mark.parametrize("damage", corruptions())
def test_a_damaged_or_foreign_checkpoint_is_ignored(whole, spec, damage):
    checkpoint = MemoryCheckpoint()
    play_job(spec, checkpoint=checkpoint)
    value = copy.deepcopy(checkpoint.load())
    value["matches"] = value["matches"][:2]
    damage(value)
    again = MemoryCheckpoint(value)
    assert digests(play_job(spec, checkpoint=again)) == digests(whole)
    assert again.saves == 3


@pytest.mark.parametrize("value", [None, [], "text", 7, {"matches": []}])
def test_a_checkpoint_of_the_wrong_shape_is_ignored(whole, spec, value):
    again = MemoryCheckpoint(value)
    assert digests(play_job(spec, checkpoint=again)) == digests(whole)
    assert again.saves == 3


def test_a_checkpoint_of_another_job_is_not_used(spec, playing):
    checkpoint = MemoryCheckpoint()
    play_job(spec, checkpoint=checkpoint)
    other = {**spec, "length": 19}
    again = MemoryCheckpoint(checkpoint.load())
    assert all(match["moves"] <= 19 for match in play_job(other, checkpoint=again)["matches"])
    assert again.saves == 3
