"""Tests for matching a download's submitters to the people and teams in a course."""

from __future__ import annotations

import pytest

from tournament.classroom.courses.members import claim_roster_entry
from tournament.classroom.teams import membership
from tournament.domain.agents.models import PLAYS, Agent, Team
from tournament.domain.courses.models import Enrolment

from .import_helpers import (
    Review,
    add_roster,
    canvas,
    folders,
    gradescope,
    members,
    moodle,
    versions,
)

pytestmark = pytest.mark.django_db

AMA = "Ama,Okafor,ama@uni.example,0031001,"
BO = "Bo,Lindqvist,bo@uni.example,0031002,"
AS_AMA = ("Ama Okafor", "0031001", "ama@uni.example")
AS_BO = ("Bo Lindqvist", "0031002", "bo@uni.example")


@pytest.mark.parametrize(
    ("row", "download"),
    [
        (AMA, canvas("okaforama")),
        (AMA, moodle("Okafor Ama")),
        (AMA, gradescope(("A. O.", "", "AMA@uni.example"))),
        (AMA, gradescope(("Ama Okafor", "31001", "private@mail.example"))),
        (AMA, folders({"0031001": 1, "ama okafor ": 1})),
        ("Ines,Nunez,ama@uni.example,1,", canvas("núñezinés")),
        ("Michał,Żółw,ama@uni.example,1,", moodle("Michal Zolw")),
        ("Ana María,de la Cruz,ama@uni.example,1,", canvas("delacruzanamaría")),
    ],
    ids=range(8),
)
def test_a_clear_match_joins_a_new_team_without_questions(staff, row, download):
    add_roster(staff, row, BO)
    Review(staff, download).confirm()
    assert list(members().values()) == [{"ama"}]


@pytest.mark.parametrize(
    ("rows", "download"),
    [
        ([AMA, "Ama,Okafor,other@uni.example,7,"], canvas("okaforama")),
        (["Bo,Lindqvist-Park,bo@uni.example,1,"], canvas("lindqvistbo")),
        (["Alexander,Smith,alex@uni.example,1,"], moodle("Alex Smith")),
        ([AMA, BO], gradescope(("Ama Okafor", "0031002", "ama@uni.example"))),
        ([AMA], gradescope(("Someone Else", "0031001", "else@uni.example"))),
        ([AMA], gradescope(("Ama Okafor", "999", "else@uni.example"))),
        ([AMA + "Owls", BO + "Larks"], gradescope(AS_AMA, AS_BO)),
        ([AMA + "Owls", BO], gradescope(AS_AMA, AS_BO)),
        ([AMA + "Owls", BO + "Owls"], canvas("okaforama", "lindqvistbo")),
        ([AMA], moodle("Ama Okafor", "Ama Okafor")),
        ([AMA, BO + "Ama Okafor"], moodle("Ama Okafor")),
        (["Bo,Lindqvist,bo@uni.example,4100,", AMA], canvas("okaforama")),
        ([AMA], moodle("Nobody Known")),
    ],
    ids=range(13),
)
def test_a_doubtful_match_must_be_answered_and_is_asked_only_once(staff, rows, download):
    add_roster(staff, *rows)
    before, review = members(), Review(staff, download)
    (question,) = review.plan.unanswered
    assert review.submit().status_code == 422
    assert (members(), Agent.objects.count()) == (before, 0)
    review.answer(next(iter(question.choices))).confirm()
    after = members()
    again = Review(staff, download)
    assert again.plan.questions == []
    again.confirm()
    assert (members(), Agent.objects.count()) == (after, 1)


def test_a_moodle_participant_number_is_not_a_student_number(staff):
    add_roster(staff, "Bo,Lindqvist,bo@uni.example,5200,", AMA)
    Review(staff, moodle("Ama Okafor")).confirm()
    assert members() == {"Ama Okafor": {"ama"}}


def test_a_platform_id_tells_two_people_with_one_name_apart(staff):
    add_roster(staff, AMA, "Ama,Okafor,other@uni.example,4100,")
    Review(staff, canvas("okaforama")).confirm()
    assert list(members().values()) == [{"other"}]


def test_a_name_that_a_user_chose_is_not_enough(staff, make_user):
    make_user("mallory", first_name="Ama", last_name="Okafor")
    assert Review(staff, moodle("Ama Okafor")).plan.unanswered


@pytest.mark.parametrize("download", [canvas("nightowls"), moodle("Night Owls")], ids=range(2))
def test_a_group_is_matched_by_its_former_name(staff, bobs_team, download):
    membership.rename(team=bobs_team, name="Larks")
    Review(staff, download).confirm()
    assert versions() == {"Larks": 1}


def test_an_unregistered_student_gets_the_submission_after_registering(staff, vic, client_of):
    add_roster(staff, AMA, BO)
    Review(staff, gradescope(AS_AMA, AS_BO)).confirm()
    source = f"/agents/{Agent.objects.get().pk}/source/"
    assert client_of(vic).get(source).status_code == 403
    claim_roster_entry(entry=Enrolment.objects.get(first_name="Ama"), user=vic)
    assert client_of(vic).get(source).status_code == 200


def test_a_submission_can_be_assigned_by_hand(staff, bobs_team):
    review = Review(staff, moodle("Nobody Known"))
    page = staff.post(review.url, {"change": review.plan.steps[0].id}).url
    assert staff.post(page, {"destination": f"team-{bobs_team.pk}"}).url == review.url
    review.page = staff.get(review.url)
    review.confirm()
    Review(staff, moodle("Nobody Known", mark="new")).confirm()
    assert versions() == {"Night Owls": 2}


def test_an_answer_cannot_name_a_team_in_another_course(staff, bob, robotics):
    other = Team.objects.create(course=robotics, name="Nobody Known", slug="other")
    review = Review(staff, moodle("Nobody Known"))
    review.page = staff.post(review.url, {review.plan.steps[0].id: f"team-{other.pk}"})
    assert review.submit().status_code == 422
    assert not Agent.objects.exists()


def test_a_later_roster_gives_members_to_the_imported_teams(staff):
    Review(staff, moodle("Ama Okafor")).confirm()
    add_roster(staff, AMA)
    Review(staff, moodle("Ama Okafor")).confirm()
    assert (members(), versions()) == ({"Ama Okafor": {"ama"}}, {"Ama Okafor": 1})
    assert not Team.objects.get().plays_without_members


def test_a_later_roster_with_teams_can_take_over_the_imported_code(staff):
    Review(staff, moodle("Ama Okafor")).confirm()
    add_roster(staff, AMA + "Foxes")
    foxes = Team.objects.get(name="Foxes")
    Review(staff, moodle("Ama Okafor")).answer(f"team-{foxes.pk}").confirm()
    Review(staff, moodle("Ama Okafor")).confirm()
    assert (list(Team.objects.filter(PLAYS)), foxes.agents.count()) == ([foxes], 1)


def test_a_submitter_who_changed_teams_is_asked_about(staff, bobs_team):
    add_roster(staff, AMA)
    Review(staff, moodle("Ama Okafor")).confirm()
    add_roster(staff, AMA + "Night Owls")
    Review(staff, moodle("Ama Okafor")).confirm()
    Review(staff, moodle("Ama Okafor", mark="2")).answer(f"team-{bobs_team.pk}").confirm()
    Review(staff, moodle("Ama Okafor", mark="3")).confirm()
    assert versions() == {"Ama Okafor": 1, "Night Owls": 2}


def test_a_number_that_now_belongs_to_someone_else_is_asked_about(staff):
    Review(staff, moodle("Ama Okafor")).confirm()
    assert Review(staff, moodle("Bo Lindqvist")).plan.unanswered
