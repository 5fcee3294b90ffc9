"""Tests that an import does not name a team after a person, unless staff choose that."""

from __future__ import annotations

import pytest

from tests.tournament.classroom.submission_import.import_helpers import (
    Review,
    add_roster,
    canvas,
    folders,
    gradescope,
    moodle,
)
from tournament.classroom.teams import personal_names
from tournament.domain.accounts.personal_names import looks_personal
from tournament.domain.agents.models import Agent, Team

pytestmark = pytest.mark.database


def neutral():
    return dict(Team.objects.exclude(private_name="").values_list("private_name", "name"))


def choose(review, names):
    review.page = review.client.post(review.url, {"names": names})
    return review


@pytest.mark.parametrize(
    ("download", "people"),
    [
        (moodle("Ben Marsh", "Group 3", "Alder", "Night Owls", "王伟"), {"Ben Marsh", "王伟"}),
        (moodle("Group 3-Ben Marsh", "Team Rocket"), {"Group 3-Ben Marsh"}),
        (canvas("marshben", "group3", "owls"), {"marshben"}),
        (gradescope(("Ben", "7", "b@uni.example")), {"Ben"}),
        (folders({"Ben Marsh": 1, "s1234567": 2, "Quill": 3}), {"Ben Marsh", "s1234567", "Quill"}),
        (folders({"Smith": 1, "Garcia": 2, "nguyen": 3}), {"Smith", "Garcia", "nguyen"}),
        (folders({"Group 1": 1, "Group 2": 2, "Red Rockets": 3, "Quill": 4}), {"Quill"}),
        (
            folders({"Team Ng": 1, "Group 2 - Marsh": 2, "Group 9 (Weber)": 3, "Nia's agent": 4}),
            {"Team Ng", "Group 2 - Marsh", "Group 9 (Weber)", "Nia's agent"},
        ),
        (
            folders({"smith_agent": 1, "Kowalski Bots": 2, "ben-marsh-pacman": 3, "Owls": 4}),
            {"smith_agent", "Kowalski Bots", "ben-marsh-pacman"},
        ),
        (folders({"Night Owls": 1, "dot_matrix": 2, "Alder": 3, "Ben Marsh": 4}), {"Ben Marsh"}),
        (
            folders({"jsmith": 1, "pmoreau": 2, "aquill": 3, "owls": 4}),
            {"jsmith", "pmoreau", "aquill"},
        ),
        (folders({"anna_and_tom": 1, "greedy": 2, "quill": 3}), {"anna_and_tom", "quill"}),
        (folders({"ben@uni.example": 1, "bm42": 2, "team12": 3}), {"ben", "bm42"}),
        (folders({"T07": 1, "g3": 2, "t4711": 3, "Quill": 4}), {"t4711", "Quill"}),
    ],
    ids=[
        "Moodle",
        "old Moodle",
        "Canvas",
        "Gradescope",
        "folders",
        "surnames",
        "a surname among groups",
        "one name beside a team word",
        "a name and the contents",
        "teams' names",
        "logins",
        "first names",
        "logins",
        "abbreviated groups",
    ],
)
def test_only_teams_named_after_people_get_neutral_names(staff, course, download, people):
    Review(staff, download).confirm()
    assert set(neutral()) == people
    assert personal_names.named_after_people(course) == []


def test_a_folder_that_matches_the_roster_gets_a_neutral_name(staff):
    add_roster(staff, "Ben,Marsh,bmarsh@uni.example,1001,")
    Review(staff, folders({"bmarsh": 1})).answer("new").confirm()
    assert set(neutral()) == {"bmarsh"}


def test_a_listed_students_name_is_found_among_team_names(staff, course):
    add_roster(staff, "Pia,Keller,od@uni.example,1001,")
    review = Review(staff, folders({"Kellers Owls": 1, "Owls": 2, "Foxes": 3}))
    while review.plan.unanswered:
        review.answer("new")
    review.confirm()
    assert set(neutral()) == {"Kellers Owls"}
    Team.objects.exclude(private_name="").update(name="Kellers Owls", private_name="")
    assert [one.name for one in personal_names.named_after_people(course)] == ["Kellers Owls"]


def test_neutral_names_are_previewed_and_survive_changes_to_the_class(staff):
    review = Review(staff, moodle("Ben Marsh", "Cai Thorn"))
    previewed = {step.found.name: step.new_name for step in review.plan.steps}
    review.confirm()
    Review(staff, moodle("Ben Marsh", "Cai Thorn", "Ada Quill", mark="new")).confirm()
    assert previewed.items() < neutral().items()


def test_neither_names_nor_ids_follow_the_order_of_peoples_names(staff):
    Review(staff, moodle(*(f"Ben Mar{letter}" for letter in "abcdefghijkl"))).confirm()
    for rows in (Team.objects.all(), [one.team for one in Agent.objects.order_by("pk")]):
        by_id = sorted(rows, key=lambda team: team.pk)
        assert list(rows) == by_id
        assert by_id != sorted(by_id, key=lambda team: team.private_name)


def test_only_staff_see_whom_a_neutral_name_stands_for(staff, anonymous):
    Review(staff, moodle("Ben Marsh")).confirm()
    url = Team.objects.get().get_absolute_url()
    assert "Ben Marsh" in staff.get(url).text
    assert "marsh" not in anonymous.get(url).text.lower()


def test_staff_can_choose_real_names_or_no_names(staff, course):
    choose(Review(staff, folders({"Ben Marsh": 1})), "download").confirm()
    choose(Review(staff, folders({"Owls": 2})), "neutral").confirm()
    assert set(neutral()) == {"Owls"}
    assert Team.objects.filter(name="Ben Marsh").exists()
    assert personal_names.named_after_people(course) == []


@pytest.mark.parametrize(
    "download",
    [moodle("Ben Marsh"), canvas("marshben"), folders({"bm42": 1}), folders({"Marsh": 1})],
)
def test_an_earlier_releases_import_is_listed_without_a_roster(staff, course, download):
    choose(Review(staff, download), "download").confirm()
    Team.objects.update(is_name_confirmed=False)
    assert len(personal_names.named_after_people(course)) == 1
    Team.objects.update(name="Owls", former_key=Team.objects.get().name_key)  # The URL remains.
    assert len(personal_names.named_after_people(course)) == 1


@pytest.mark.parametrize("name", ["Deep Patel", "Ai Tanaka", "Alpha Diallo", "Gang Li"])
def test_a_given_name_that_teams_like_too_is_a_persons(name):
    assert looks_personal(name)
