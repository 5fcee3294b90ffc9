"""Tests that the engine matches recordings of the original engines and reports mismatches."""

from __future__ import annotations

import gzip
import json
from pathlib import Path

import pytest

from pacman_engine.cli.local import original_recordings as room
from pacman_engine.cli.local.original_recordings import ConformError, conform

GOLDEN = Path(__file__).parents[3] / "data" / "golden"
RECORDINGS = sorted(GOLDEN.glob("*.gz"))
COURSES = sorted((GOLDEN / "courses").iterdir())


def test_recordings_cover_every_kind_and_both_original_engines():
    kinds = {conform(path).kind for path in (*RECORDINGS, GOLDEN / "courses/forfeits.json")}
    assert kinds == {kind for kind, _, _ in room._KINDS}
    assert any("classic" in path.name for path in RECORDINGS)
    assert any("rmit" in path.name for path in RECORDINGS)


@pytest.mark.parametrize("path", RECORDINGS, ids=lambda path: path.name)
def test_the_recording_replays_without_a_mismatch(path):
    report = conform(path)
    assert report.mismatches == []
    assert report.moves > 40


def test_the_recordings_of_courses_own_rules_replay_without_a_mismatch():
    reports = [conform(path) for path in COURSES]
    assert {report.path.name: report.mismatches for report in reports if report.mismatches} == {}
    assert len(reports) == 33
    assert all(report.moves >= 18 for report in reports)


@pytest.mark.parametrize(
    ("name", "options", "expected"),
    [
        ("game_sight-all-noisy_yard37", {}, "sim"),
        ("game_points-for-kills_yard35", {"food": "eaten", "starter": "red"}, "slow sim"),
        ("observation_points-for-kills", {}, "next_random_after_starter"),
    ],
)
def test_a_recording_of_other_options_is_reported(tmp_path, name, options, expected):
    lines = gzip.decompress((GOLDEN / f"courses/{name}.json.gz").read_bytes()).splitlines()
    changed = tmp_path / "recording.json"
    changed.write_text(
        "\n".join(json.dumps(json.loads(one) | {"options": options}) for one in lines)
    )
    assert any(f": {expected} is" in text for text in conform(changed).mismatches)


def test_a_recording_with_an_unknown_option_is_refused(tmp_path):
    rows = json.loads((GOLDEN / "courses/forfeits.json").read_bytes())
    (tmp_path / "rows.json").write_text(json.dumps([rows[0] | {"options": {"flags": 2}}]))
    with pytest.raises(ConformError, match="no rule option named 'flags'"):
        conform(tmp_path / "rows.json")


@pytest.mark.parametrize(
    ("field", "value"),
    [
        ("score", 99),
        ("legal", ["Stop"]),
        ("timeleft", 1),
        ("scared", [1, 1, 1, 1]),
        ("pos", [[1, 2], [32, 14], [1, 1], [32, 16]]),
        ("added_order", [[1, 1]]),
    ],
)
def test_a_recording_that_differs_is_reported(tmp_path, field, value):
    lines = gzip.decompress((GOLDEN / RECORDINGS[0].name).read_bytes()).splitlines()
    move = json.loads(lines[1]) | {field: value}
    changed = tmp_path / "game.json"
    changed.write_bytes(b"\n".join([lines[0], json.dumps(move).encode(), *lines[2:]]))
    report = conform(changed)
    assert len(report.mismatches) == 1
    assert f"move 0: {field}" in report.mismatches[0]


@pytest.mark.parametrize(
    "content",
    [b"", b"no json", b'{"format": 1}', b"\x1f\x8bbroken", b'{"starter": 0}', b"[" * 9999],
)
def test_a_file_that_is_not_a_recording_is_rejected(tmp_path, content):
    path = tmp_path / "file.json"
    path.write_bytes(content)
    with pytest.raises(ConformError):
        conform(path)


def test_a_missing_file_is_refused(tmp_path):
    with pytest.raises(ConformError, match="cannot be read"):
        conform(tmp_path / "none.gz")
