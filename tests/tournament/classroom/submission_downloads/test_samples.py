"""The sample downloads give the expected teams, however they were packed."""

import json
import os
import subprocess
import sys
import unicodedata
import zipfile

import pytest

from tests.tournament.classroom.submission_downloads.downloads import (
    SAMPLES,
    Result,
    inside,
    write,
    zipped,
)
from tournament.classroom.submission_downloads.listing import as_json

EXPECTED = json.loads((SAMPLES / "expected.json").read_text("utf-8"))


def renamed(files, change):
    return {change(name): data for name, data in files.items()}


def by_macos(files):
    files = inside("Fall term", renamed(files, lambda name: unicodedata.normalize("NFD", name)))
    return files | {f"__MACOSX/{name}/._x": b"\0" for name in files} | {".DS_Store": b"\0"}


def by_windows(files):
    return renamed(files, lambda name: "term\\" + name.replace("/", "\\").replace(":", "_"))


PACKINGS = {
    "unpacked": ("download", dict),
    "tar": ("download.tar.gz", dict),
    "wrapped": ("download.zip", lambda files: inside("2026/CS 188/week 9", files)),
    "macos": ("download.zip", by_macos),
    "windows": ("download.zip", by_windows),
    "reversed": ("download.zip", lambda files: dict(reversed(files.items()))),
    "zip in a zip": ("download.zip", lambda files: {"inner.zip": zipped(files)}),
    "zip in a tar": ("download.tar.gz", lambda files: {"inner.zip": zipped(files)}),
    "zip in a folder": ("download", lambda files: {"inner.zip": zipped(files), "README": b"x"}),
}


def files_of(sample):
    with zipfile.ZipFile(SAMPLES / sample) as archive:
        return {name: archive.read(name) for name in archive.namelist()}


def matches(team, wanted):
    files = {path.rpartition("/")[2]: digest for path, digest in team["files"].items()}
    return (
        wanted["name"] in (None, team["name"])
        and wanted["files"].items() <= files.items()
        and all(team[key] == wanted[key] for key in ("late", "baseline", "people"))
    )


def assert_expected(path, sample, **options):
    listing = json.loads(json.dumps(as_json(Result(path, **options).download)))
    expected = EXPECTED[sample]
    assert len(listing["teams"]) == len(expected["teams"])
    for wanted in expected["teams"]:
        assert any(matches(team, wanted) for team in listing["teams"]), wanted
    for one, word in zip(listing["skipped"], expected["skipped"], strict=True):
        assert word in one["path"]
        assert one["reason"]


@pytest.mark.parametrize("sample", EXPECTED)
def test_sample(sample):
    assert_expected(SAMPLES / sample, sample)


@pytest.mark.parametrize("packing", PACKINGS)
@pytest.mark.parametrize("sample", EXPECTED)
def test_repacked_sample(sample, packing, tmp_path):
    name, change = PACKINGS[packing]
    path = write(tmp_path / name, change(files_of(sample)))
    assert_expected(path, sample)
    identities = [
        [(team.key, team.sha256) for team in Result(one).download.teams]
        for one in (path, SAMPLES / sample)
    ]
    assert identities[0] == identities[1]


@pytest.mark.parametrize("encoding", ["utf-8", "cp437"])
def test_names_in_an_undeclared_encoding(encoding, tmp_path):
    name = "Inés Núñez".encode(encoding)
    files = renamed(files_of("moodle.zip"), lambda n: n.replace("Inés Núñez", "?" * len(name)))
    (tmp_path / "moodle.zip").write_bytes(zipped(files).replace(b"?" * len(name), name))
    assert_expected(tmp_path / "moodle.zip", "moodle.zip", encoding="cp437")


def test_folder_of_downloads_gives_all_their_teams():
    result = Result(SAMPLES)
    assert len(result.teams) == sum(len(one["teams"]) for one in EXPECTED.values())
    assert len(result.skipped) == sum(len(one["skipped"]) for one in EXPECTED.values())


def test_reader_needs_no_settings():
    code = (
        "import pathlib, sys, django.conf\n"
        "from tournament.classroom.submission_downloads.reader import read_downloads\n"
        "assert read_downloads([pathlib.Path(sys.argv[1])]).teams\n"
        "assert not django.conf.settings.configured"
    )
    env = {name: value for name, value in os.environ.items() if name != "DJANGO_SETTINGS_MODULE"}
    subprocess.run([sys.executable, "-c", code, SAMPLES], env=env, check=True)
