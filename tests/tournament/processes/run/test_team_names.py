"""Tests that the public report of `run` does not name people, unless staff choose that."""

from __future__ import annotations

import csv
import re
import shutil

import pytest

from tests.tournament.processes.run.test_command import CRASHES_IN_MATCHES

PEOPLE = re.compile(rb"marsh|thorn|quill", re.IGNORECASE)


@pytest.fixture
def students(workspace):
    for name, team in (("Ben Marsh", "baseline"), ("Cai Thorn", "greedy"), ("Group 3", "wanderer")):
        workspace.add(name, team)
    return workspace


def leaks(workspace):
    files = (one for one in workspace.out.rglob("*") if one.is_file())
    return [one.name for one in files if PEOPLE.search(bytes(one) + one.read_bytes())]


def public_names(workspace):
    with (workspace.private / "teams" / "teams.csv").open(encoding="utf-8-sig") as file:
        return {row["team"]: row["public_name"] for row in csv.DictReader(file)}


def test_people_get_neutral_names_that_last(students):
    students.add("Ada Quill", extra="\nraise ValueError('Ada Quill')\n")
    said = students.run().stdout
    names = public_names(students)
    assert "safe to publish" in said
    assert leaks(students) == []
    assert students.teams() == {names["Ben Marsh"], names["Cai Thorn"], "Group 3"}
    assert f"{names['Ben Marsh']} (Ben Marsh)" in said
    own = students.private / "teams" / "ben-marsh"
    assert names["Ben Marsh"] in (own / "index.html").read_text()
    for file in (one for one in own.rglob("*") if one.is_file()):
        assert b"thorn" not in (bytes(file) + file.read_bytes()).lower()
    shutil.rmtree(students.path / "teams" / "Cai Thorn")
    students.add("Abe Quill")
    students.run()
    assert public_names(students)["Ben Marsh"] == names["Ben Marsh"]
    assert leaks(students) == []


def test_an_error_in_a_match_does_not_publish_a_files_name(students):
    students.write("teams/Ada Quill/ada_quill.py", CRASHES_IN_MATCHES + "# by Ada Quill\n")
    students.run("--length", "200")
    assert any(row["faults"] for row in students.export("standings"))
    assert leaks(students) == []


def test_real_names_stay_until_staff_replace_them_and_are_never_called_safe(students):
    for options in (["--team-names", "download"], []):
        assert "safe to publish" not in students.run(*options).stdout
        assert "Ben Marsh" in students.teams()
    before = students.digests(), students.played()
    assert "safe to publish" in students.run("--team-names", "groups").stdout
    assert leaks(students) == []
    assert (students.digests(), students.played()) == before
    assert (students.private / "teams" / "ben-marsh" / "index.html").exists()


def test_folders_named_by_surname_get_neutral_names(workspace):
    for name, team in (("Marsh", "baseline"), ("Aquill", "greedy")):
        workspace.add(name, team)
    assert "--team-names download" in workspace.run().stdout
    assert leaks(workspace) == []


def test_teams_own_names_are_shown_but_not_called_safe(three_teams):
    assert "safe to publish" not in three_teams.run().stdout
    assert three_teams.teams() == {"Owls", "Foxes", "Żółwie"}
    assert "safe to publish" in three_teams.run("--team-names", "neutral").stdout
    assert three_teams.teams().isdisjoint({"Owls", "Foxes", "Żółwie"})


def test_the_same_seed_gives_the_same_names_and_results(students):
    students.run("--seed", "1")
    before = students.teams(), students.digests()
    shutil.rmtree(students.out), shutil.rmtree(students.private)
    students.run("--seed", "1")
    assert (students.teams(), students.digests()) == before
