"""Tests for appointing instructors and for the instructor pages."""

from __future__ import annotations

from io import StringIO
from typing import Any

import pytest
from django.core.management import CommandError, call_command

from tests.tournament.factories import make_tournament
from tournament.domain.accounts.models import User

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize("name", ["bob", "BOB", "bob@uni.example"])
def test_make_instructor_finds_a_user_by_name_or_email(bob: User, name: str) -> None:
    out = StringIO()
    call_command("make_instructor", name, stdout=out)
    bob.refresh_from_db()
    assert bob.is_instructor
    assert out.getvalue() == "bob is now an instructor.\n"


def test_make_instructor_exits_with_code_2_for_an_unknown_name() -> None:
    with pytest.raises(CommandError, match="must sign up first") as caught:
        call_command("make_instructor", "nobody")
    assert caught.value.returncode == 2


def test_an_instructor_can_promote_another_user(client_of: Any, ada: User, bob: User) -> None:
    client_of(ada).post("/instructor/people/promote/", {"name": "bob", "role": "instructor"})
    bob.refresh_from_db()
    assert bob.is_instructor


def test_a_student_cannot_make_instructors(client_of: Any, eve: User) -> None:
    assert client_of(eve).post("/instructor/people/promote/", {"name": "eve"}).status_code == 403
    eve.refresh_from_db()
    assert not eve.is_instructor


def test_promoting_an_unknown_user_shows_an_error(client_of: Any, ada: User) -> None:
    response = client_of(ada).post("/instructor/people/promote/", {"name": "zz"}, follow=True)
    assert "No account matches zz." in response.content.decode()


@pytest.mark.parametrize("sandbox", ["process", "wasm"])
def test_instructors_are_warned_when_agents_are_only_lightly_isolated(
    client_of: Any, ada: User, bob: User, settings: Any, sandbox: str
) -> None:
    settings.SANDBOX = sandbox
    warning = "Agents are only lightly isolated."
    for path in ("/instructor/", "/instructor/people/", "/tournaments/"):
        assert (warning in client_of(ada).get(path).content.decode()) is (sandbox == "process")
    assert warning not in client_of(bob).get("/").content.decode()


def test_people_and_teams_can_be_searched(
    client_of: Any, ada: User, bobs_team: Any, eves_team: Any
) -> None:
    client = client_of(ada)
    teams = client.get("/instructor/?q=bob").content.decode()
    assert "Night Owls" in teams
    assert "Early Birds" not in teams
    people = client.get("/instructor/people/?q=EVE@").content.decode()
    assert "eve@uni.example" in people
    assert "bob@uni.example" not in people


@pytest.mark.parametrize("path", ["/instructor/", "/instructor/people/"])
def test_instructor_pages_use_a_bounded_number_of_queries(
    client_of: Any,
    ada: User,
    make_user: Any,
    make_team: Any,
    django_assert_max_num_queries: Any,
    path: str,
) -> None:
    make_tournament()  # ends the checklist
    for number in range(12):
        make_team(f"Team {number}", make_user(f"student{number}"), make_user(f"friend{number}"))
    client = client_of(ada)
    with django_assert_max_num_queries(24 if path == "/instructor/" else 15):
        assert client.get(path).status_code == 200


def test_an_added_user_is_a_student_by_default(client_of: Any, ada: User, bob: User) -> None:
    staff = client_of(ada)
    assert staff.get("/instructor/people/").context["add"]["role"].value() == "student"
    for fields in ({}, {"role": ""}, {"role": "admin"}):
        staff.post("/instructor/people/promote/", {"name": "bob", **fields})
        assert bob.enrolments.get().role == "student"


def test_adding_a_staff_member_again_does_not_demote_them(client_of: Any, ada: User) -> None:
    client_of(ada).post("/instructor/people/promote/", {"name": "ada", "role": "student"})
    assert ada.enrolments.get().role == "instructor"
