"""Tests with downloads that a real Moodle 4.3 wrote. All people in them are made up."""

from __future__ import annotations

import zipfile
from dataclasses import replace

import pytest

from tests.tournament.built_once import built_once
from tests.tournament.classroom.submission_downloads.downloads import Result
from tournament.classroom.submission_import.course_state import key_digest
from tournament.domain.agents.models import ImportedSubmitter

from .import_helpers import SAMPLES, Review, add_roster, code, versions, zipped

MOODLE = SAMPLES.parent / "moodle"
SINGLE = {
    "Anna Müller": 1,
    "José García Núñez": 2,
    "Lin Wei (2)": 3,
    "Lin Wei (12)": 1,
    "Siobhán OBrien": 2,
    "Jean-Pierre Dubois": 1,
    "Jean-Luc Moreau": 1,
    "Łukasz Żółć": 1,
    "小明 王": 1,
    "Văn An Nguyễn": 3,
}
GROUPS = {"Night Owls": 2, "Team 2": 2, "Ghost Busters": 1, "Pac, Man & Co.": 1, "Équipe 34": 1}
ANONYMOUS = {"Participant 20": 1, "Participant 22": 3, "Participant 24": 2}
FILE_COUNTS = {
    **dict.fromkeys(["single_folders", "single_flat"], SINGLE),
    **dict.fromkeys(["anon_folders", "anon_flat", "anon_de"], ANONYMOUS),
    **dict.fromkeys(["group_folders", "group_flat"], GROUPS | {"Default group": 1}),
    "anongroup_folders": GROUPS | {"Default group": 1},
    "group_de": GROUPS | {"Standard-Gruppe": 1},
}
ROSTER = {
    "Night Owls": ["Anna,Müller", "José,García Núñez"],
    "Team 2": ["Lin,Wei", "Siobhán,O'Brien"],
    "Ghost_Busters": ["Lin,Wei", "Łukasz,Żółć"],
    "Pac, Man & Co.": ["Jean-Pierre,Dubois", "Jean-Luc,Moreau"],
    "Équipe 3/4": ["小明,王", "Văn An,Nguyễn"],
}


def download(name):
    return (MOODLE / f"download_{name}.zip").read_bytes()


def without_default_group():
    with zipfile.ZipFile(MOODLE / "download_group_flat.zip") as archive:
        names = [name for name in archive.namelist() if not name.startswith("Default")]
        return zipped({name: archive.read(name) for name in names})


@pytest.fixture
@built_once
def roster(staff):
    people = [(name, team) for team, names in ROSTER.items() for name in names]
    add_roster(staff, *(f'{p},s{n}@uni.example,,"{team}"' for n, (p, team) in enumerate(people)))


@pytest.mark.parametrize("name", FILE_COUNTS)
def test_teams_and_their_files(name):
    result = Result(MOODLE / f"download_{name}.zip")
    assert {key: len(team.files) for key, team in result.teams.items()} == FILE_COUNTS[name]
    assert len(result.skipped) == name.startswith("single")


@pytest.mark.parametrize("name", [name for name in FILE_COUNTS if "group" in name])
def test_groups_match_the_rosters_teams(staff, roster, name):
    Review(staff, download(name)).answer("skip").confirm()
    assert versions() == dict.fromkeys(ROSTER, 1)


def test_students_match_the_roster_unless_they_share_a_name(staff, roster):
    steps = Review(staff, download("single_flat")).plan.steps
    unmatched = {step.found.name for step in steps if not step.matches[0].person}
    assert (len(steps), unmatched) == (10, {"Lin Wei (2)", "Lin Wei (12)"})


def test_teams_with_one_name_in_the_download_are_asked_about(staff):
    add_roster(staff, "Ama,Okafor,a@uni.example,,Team 1/2", "Bo,Li,b@uni.example,,Team 12")
    assert Review(staff, zipped({"Team 12_1_assignsubmission_file/a.py": code(1)})).plan.unanswered


@pytest.mark.parametrize("groups", [without_default_group, lambda: download("group_flat")])
def test_a_group_is_not_taken_for_the_participant_with_its_number(staff, roster, groups):
    Review(staff, zipped({"Anna Müller_2_assignsubmission_file/a.py": code(1)})).confirm()
    participant = ImportedSubmitter.objects.get()
    review = Review(staff, groups())
    assert [one.name for one in review.plan.unanswered] in ([], ["unmatched"])
    review.answer(*["skip"] * len(review.plan.unanswered)).confirm()
    assert ImportedSubmitter.objects.get(key=participant.key).team.name == "Night Owls"


def test_groups_that_were_stored_under_a_participants_key_are_recognised(staff):
    review = Review(staff, without_default_group())  # Nothing shows that these are groups.
    review.confirm()
    old = {key_digest(replace(review.plan.steps[0].found, key=f"moodle:{n}")) for n in range(1, 6)}
    assert set(ImportedSubmitter.objects.values_list("key", flat=True)) == old
    for data in (download("group_flat"), without_default_group()):
        review = Review(staff, data)
        notes = [step.note for step in review.plan.steps if step.destination.team]
        assert notes == ["as in the last import"] * 5
        review.confirm()
        assert not ImportedSubmitter.objects.filter(key__in=old).exists()
