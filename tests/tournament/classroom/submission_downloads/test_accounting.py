"""Nothing vanishes from a download: each file plays, is superseded, or is listed as skipped."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.tournament.classroom.submission_downloads.downloads import (
    Result,
    agent,
    sha,
    write,
    zipped,
)
from tournament.classroom.submission_downloads.formats import PLATFORMS, moodle

NAMES = ["owls", "Owls", "owls (1)", "team_7", "Lin Wei", "Jean-Luc Roy", "Jean-Paul Li", "núñez"]
# A layout gives the path of an upload. Numbers repeat, so that different names share them.
LAYOUTS = {
    "Canvas": ["{lower}_41{id}_900{day}_{file}", "{lower}_188_202{day}_{file}"],
    "Moodle": [
        "{name}_{id}_assignsubmission_file/{file}",
        "{name}_{id}_assignsubmission_file_{file}",
        "Group {day}-{name}_{id}_assignsubmission_file_/{file}",
        "Default group_assignsubmission_file_{file}",
        "{name}_{id}_assignfeedback_file/{file}",
    ],
    "Blackboard": ["Contest_{lower}_attempt_2026-10-0{day}-18-00-40_{file}"],
    "Brightspace": ["6{id}-22 - {name} - Oct {day}, 2026 933 PM/{file}"],
    "Gradescope": ["assignment_1_export/submission_{id}{day}/{file}"],
    "folders": ["{name}/{file}", "Lab {day}/{name}/{file}", "p3-submissions/p3-{name}/{file}"],
    "files": ["{name}{suffix}", "{name}_2026-10-0{day}T21_03_00{suffix}", ".{name}{suffix}"],
}
FILES = ["myTeam.py", "myTeam-1.py", "code.zip", "myTeam.txt"]


@dataclass(frozen=True)
class Upload:
    path: str

    @property
    def code(self) -> bytes:
        return agent(self.path)

    @property
    def data(self) -> bytes:
        return zipped({"myTeam.py": self.code}) if self.path.endswith(".zip") else self.code


def uploads(layouts):
    def build(layout, name, number, day, file):
        lower, suffix = name.lower().replace(" ", ""), Path(file).suffix
        fields = {"name": name, "lower": lower, "id": number, "day": day}
        return Upload(layout.format(**fields, file=file, suffix=suffix))

    choices = (layouts, NAMES, [1, 2, 3], [1, 2, 3], FILES)
    return st.lists(st.builds(build, *map(st.sampled_from, choices)), max_size=8, unique=True)


def is_within(path, listed):
    return any(f"{path}/".startswith(f"{one}/") for one in listed)


def test_every_platform_is_generated():
    assert {platform.NAME for platform in PLATFORMS} <= LAYOUTS.keys()


@pytest.mark.parametrize("kind", [*LAYOUTS, "mixed"])
@settings(max_examples=30, derandomize=True, database=None)
@given(data=st.data())
def test_nothing_vanishes_from_a_download(kind, data):
    layouts = LAYOUTS.get(kind) or [one for its in LAYOUTS.values() for one in its]
    found = [Upload("first.py"), *data.draw(uploads(layouts))]
    with TemporaryDirectory() as folder:
        result = Result(write(Path(folder, "all.zip"), {one.path: one.data for one in found}))
    download = result.download
    playing = {digest for team in download.teams for digest in team.files.values()}
    listed = [one.path for one in (*download.skipped, *download.superseded)]
    listed += [path for one in download.skipped for path in one.other_paths]
    for upload in found:
        path = f"all.zip/{upload.path}"
        assert sha(upload.code) in playing or is_within(path, listed), path
    paths = [f"all.zip/{one.path}" for one in found]
    for one in download.superseded:
        assert one.by != one.path
        assert any(is_within(path, [one.by]) for path in paths)


def test_files_that_a_format_overlooks_are_listed(read, monkeypatch):
    monkeypatch.setattr(moodle, "submissions", lambda entries, warn: iter(()))
    folder = "Bo Li_4_assignsubmission_file"
    result = read({f"{folder}/myTeam.py": agent(), f"{folder}/notes.md": b"x", "a.py": agent()})
    assert result.skipped == ["myTeam.py"]
    assert [path.rpartition("/")[2] for path in result.download.ignored] == ["notes.md"]
