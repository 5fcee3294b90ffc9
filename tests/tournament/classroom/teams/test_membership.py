"""Tests for creating, leaving and leading a team, and for selecting each team's submission."""

from __future__ import annotations

from typing import Any

import pytest

from tests.tournament.pipeline.submissions.upload_factories import ready_agent
from tournament.classroom.teams import membership
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Invitation, Membership, Team
from tournament.domain.agents.selectors import latest_ready_agent, ready_agents
from tournament.domain.courses.models import FIRST

pytestmark = [pytest.mark.django_db, pytest.mark.database]


def test_the_creator_of_a_team_becomes_its_lead(client_of: Any, vic: User) -> None:
    client_of(vic).post("/my-team/found/", {"name": "  Maze   Runners "})
    team = Team.objects.get()
    assert (team.name, team.slug) == ("Maze Runners", "maze-runners")
    assert Membership.objects.get(user=vic).is_lead


@pytest.mark.parametrize("name", ["Night Owls", "NIGHT owls", "Night\u2003Owls", "\uff2eight Owls"])
def test_team_names_are_unique_regardless_of_case_and_unicode_form(
    client_of: Any, vic: User, bobs_team: Any, name: str
) -> None:
    response = client_of(vic).post("/my-team/found/", {"name": name})
    assert response.status_code == 422
    assert membership.NAME_TAKEN in response.content.decode()
    assert not Membership.objects.filter(user=vic).exists()


@pytest.mark.parametrize("name", ["", "   ", "x" * 41, "!!!", "a\u202eb", "zero\u200bwidth"])
def test_an_invalid_team_name_is_rejected(client_of: Any, vic: User, name: str) -> None:
    assert client_of(vic).post("/my-team/found/", {"name": name}).status_code == 422
    assert not Team.objects.exists()


def test_colliding_slugs_get_a_numeric_suffix(make_user: Any) -> None:
    names = ["Team One!", "Team One?", "\u65e5\u672c", "\u4e2d\u56fd"]
    made = [
        membership.create_team(user=make_user(f"u{i}"), name=name, course=FIRST)
        for i, name in enumerate(names)
    ]
    assert [team.slug for team in made] == ["team-one", "team-one-2", "team", "team-2"]


def test_a_user_cannot_be_in_two_teams(bob: User, bobs_team: Any) -> None:
    with pytest.raises(Refusal, match=membership.ALREADY_IN_TEAM):
        membership.create_team(user=bob, name="Second Team", course=FIRST)
    assert not Team.objects.filter(name="Second Team").exists()


def test_the_lead_role_passes_to_the_longest_serving_member(
    make_user: Any, make_team: Any, bob: User
) -> None:
    team = membership.create_team(user=bob, name="Heirs", course=FIRST)
    first, second = make_user("first"), make_user("second")
    for user in (first, second):
        Membership.objects.create(team=team, user=user)
    membership.leave(user=bob, course=FIRST)
    assert Membership.objects.get(is_lead=True).user == first


def test_uploads_and_team_stay_when_the_last_member_leaves(bob: User, bobs_team: Any) -> None:
    ready_agent(bobs_team, bob)
    membership.leave(user=bob, course=FIRST)
    assert Agent.objects.count() == 1
    assert Team.objects.get().memberships.count() == 0


def test_the_last_member_is_warned_and_can_come_back(
    client_of: Any, make_user: Any, bob: User, bobs_team: Team
) -> None:
    client = client_of(bob)
    warning = "The team will be empty"
    friend = Membership.objects.create(team=bobs_team, user=make_user("friend"))
    assert warning not in client.get("/my-team/members/").text
    friend.delete()
    assert warning in client.get("/my-team/members/").text
    page = client.post("/my-team/leave/", follow=True).text
    assert "You have left Night Owls. You can rejoin" in page
    invitation = Invitation.objects.get()
    assert f"/invitations/{invitation.pk}/answer/" in page
    assert "Rejoin team" in page
    client.post(f"/invitations/{invitation.pk}/answer/", {"answer": "accept"})
    assert Membership.objects.get(user=bob, is_lead=True).team == bobs_team


def test_leaving_a_team_with_other_members_creates_no_invitation(
    make_user: Any, bob: User, bobs_team: Team
) -> None:
    Membership.objects.create(team=bobs_team, user=make_user("friend"))
    membership.leave(user=bob, course=FIRST)
    assert not Invitation.objects.exists()


def test_an_instructor_can_offer_an_empty_team_to_a_user(
    client_of: Any, ada: User, bob: User, vic: User, bobs_team: Team
) -> None:
    page, give = bobs_team.get_absolute_url(), f"{bobs_team.get_absolute_url()}give/"
    instructor = client_of(ada)
    assert give not in instructor.get(page).text
    assert instructor.post(give, {"who": "vic"}).status_code == 404, "it has members"
    membership.leave(user=bob, course=FIRST)
    assert give in instructor.get(page).text
    assert "vic can accept it" in instructor.post(give, {"who": "vic"}, follow=True).text
    invitation = Invitation.objects.get(invitee=vic)
    client_of(vic).post(f"/invitations/{invitation.pk}/answer/", {"answer": "accept"})
    assert Membership.objects.get(user=vic, is_lead=True).team == bobs_team


def test_leaving_without_a_team_shows_an_error(client_of: Any, vic: User) -> None:
    page = client_of(vic).post("/my-team/leave/", follow=True).content.decode()
    assert "You are not in a team." in page


def test_only_the_lead_and_instructors_can_remove_members(
    client_of: Any, make_user: Any, ada: User, bob: User
) -> None:
    team = membership.create_team(user=bob, name="Removers", course=FIRST)
    first, second = make_user("first"), make_user("second")
    members = [Membership.objects.create(team=team, user=user) for user in (first, second)]
    client_of(first).post(f"/memberships/{members[1].pk}/remove/")
    assert team.memberships.count() == 3
    client_of(bob).post(f"/memberships/{members[1].pk}/remove/")
    assert team.memberships.count() == 2
    client_of(ada).post(f"/memberships/{members[0].pk}/remove/")
    assert team.memberships.count() == 1


def test_only_the_latest_ready_version_of_a_team_with_members_plays(
    bob: User, eve: User, bobs_team: Any, eves_team: Any
) -> None:
    ready_agent(bobs_team, bob)
    newest = ready_agent(bobs_team, bob)
    ready_agent(eves_team, eve)
    membership.leave(user=eve, course=FIRST)
    assert list(ready_agents(FIRST)) == [newest]
    assert latest_ready_agent(bobs_team) == newest


def test_ready_agents_uses_one_query_for_many_teams(
    make_user: Any, make_team: Any, django_assert_num_queries: Any
) -> None:
    for number in range(5):
        user = make_user(f"u{number}")
        ready_agent(make_team(f"Team {number}", user), user)
    with django_assert_num_queries(1):
        assert [agent.team.name for agent in ready_agents(FIRST)] == [f"Team {n}" for n in range(5)]
