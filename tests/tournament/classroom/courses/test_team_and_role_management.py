"""Tests for managing teams and roles as course staff."""

from __future__ import annotations

import pytest
from django.core.management import CommandError, call_command

from tests.tournament.classroom.rosters.import_helpers import teams, text_of
from tests.tournament.page_forms import save_course_settings
from tournament.classroom.teams.membership import ASSIGNED_BY_STAFF, NAME_TAKEN
from tournament.domain.courses.enrolment import appoint


@pytest.fixture
def do(client_of, ada):
    """A function `do(path, user=ada, **fields)` that posts a form and returns the resulting page's
    text.
    """
    return lambda path, user=ada, **fields: text_of(client_of(user).post(path, fields, follow=True))


def page_of(user):
    return user.enrolments.get().get_absolute_url()


@pytest.mark.database
@pytest.mark.parametrize(
    ("number", "size", "sizes"), [(5, 2, [2, 3]), (7, 3, [2, 2, 3]), (6, 5, [3, 3]), (1, 2, [1])]
)
def test_random_assignment_makes_even_teams_from_users_without_a_team(
    do, make_user, make_team, bob, number, size, sizes
):
    make_team("Team 1", bob)
    for n in range(number):
        make_user(f"s{n}")
    do("/instructor/teams/draw/", size=size)
    found = teams()
    assert found.pop("Team 1") == {"bob"}
    assert sorted(map(len, found.values())) == sizes
    assert "already in a team" in do("/instructor/teams/draw/", size=size)


@pytest.mark.database
def test_staff_can_merge_teams_move_members_and_choose_leads(do, bobs_team, eves_team, eve, vic):
    do("/teams/early-birds/merge/", into=bobs_team.pk)
    do(f"/memberships/{eve.memberships.get().pk}/lead/")
    assert bobs_team.memberships.get(is_lead=True).user == eve
    assert NAME_TAKEN in do("/teams/night-owls/rename/", name="early BIRDS")
    do("/teams/early-birds/add/", person=vic.enrolments.get().pk)
    assert teams() == {"Night Owls": {"bob", "eve"}, "Early Birds": {"vic"}}
    do(f"{page_of(eve)}team/", team=eves_team.pk)
    assert bobs_team.memberships.get().is_lead
    assert eves_team.memberships.get(is_lead=True).user == vic


def test_a_merge_that_is_too_large_changes_nothing(do, make_team, make_user, bobs_team):
    full = make_team("Full", *map(make_user, "abcde"))
    assert "6 members, but the limit is 5" in do("/teams/night-owls/merge/", into=full.pk)
    assert teams()["Night Owls"] == {"bob"}


def test_a_course_can_let_only_staff_manage_teams(do, client_of, ada, bob, bobs_team, vic):
    save_course_settings(client_of(ada), students_choose_teams=[])
    for path, user in (("found", vic), ("leave", bob)):
        assert ASSIGNED_BY_STAFF in do(f"/my-team/{path}/", user, name="Mine")
    assert teams() == {"Night Owls": {"bob"}}


def test_unenrolled_and_removed_users_cannot_create_a_team(do, client_of, ada, make_user, vic):
    save_course_settings(client_of(ada), name="AI", access="roster_public")
    assert "Only invited people" in do("/my-team/found/", make_user("sam"), name="A")
    do(f"{page_of(vic)}remove/")
    assert "no longer in AI" in do("/my-team/found/", vic, name="B")
    do(f"{page_of(vic)}role/", role="student")
    do("/my-team/found/", vic, name="C")
    assert teams() == {"C": {"vic"}}


def test_a_course_always_has_an_owner_and_only_owners_appoint_owners(do, course, ada, bob):
    appoint(course=course, user=ada, role="owner")
    assert "only owner" in do(f"{page_of(ada)}role/", role="student")
    do(f"{page_of(bob)}role/", role="instructor")
    assert "Only an owner" in do(f"{page_of(bob)}role/", bob, role="owner")
    assert "Only an owner" in do(f"{page_of(ada)}remove/", bob)
    do(f"{page_of(bob)}role/", role="owner")
    for role in ("assistant", "student"):
        do(f"{page_of(ada)}role/", role=role)
        ada.refresh_from_db()
        assert (ada.enrolments.get().role, ada.role) == (role, "student")


def test_make_instructor_accepts_a_course(bob, robotics):
    call_command("make_instructor", "bob", course="robotics", owner=True)
    assert dict(bob.enrolments.values_list("course__slug", "role")) == {
        "first": "student",
        "robotics": "owner",
    }
    with pytest.raises(CommandError, match="one of first, robotics"):
        call_command("make_instructor", "bob", course="ai")
