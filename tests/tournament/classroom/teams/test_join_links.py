"""Tests for joining a team through its join link, and for joining while signing up or in."""

from __future__ import annotations

import re

import pytest
from django.test import Client
from django.utils import timezone

from tests.tournament.web.agents.html_checker import HtmlChecker
from tournament.classroom.teams import assignment, invitations, join_links, membership
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Invitation, Membership, Team
from tournament.domain.courses.models import FIRST, TEAM_SIZE, Course

pytestmark = [pytest.mark.django_db, pytest.mark.database]
PASSWORD = "correct horse battery"
NEW = {"username": "new", "email": "new@uni.example", "password": PASSWORD}


def link_of(team):
    team.refresh_from_db()
    return f"/teams/{team.slug}/join/{team.join_token}/"


def path_of(invitation):
    return "/" + invitation.link.split("/", 3)[3]


def team_of(user):
    return Team.objects.filter(members=user).first()


@pytest.fixture
def team(bob):
    return membership.create_team(user=bob, name="Night Owls", course=FIRST)


@pytest.fixture
def link(team):
    return link_of(team)


def test_only_members_see_the_link(team, link, client_of, bob, vic, ada, anonymous):
    assert link in client_of(bob).get("/my-team/members/").text
    for client in (anonymous, client_of(vic), client_of(ada)):
        for path in (team.get_absolute_url(), "/my-team/members/", "/leaderboard/"):
            assert team.join_token not in client.get(path, follow=True).text


def test_opening_the_link_joins_only_after_a_confirmation(team, link, client_of, vic):
    page = client_of(vic).get(link).text
    assert HtmlChecker(page).faults == []
    assert team_of(vic) is None
    strict = Client(enforce_csrf_checks=True)
    strict.force_login(vic)
    assert strict.post(link).status_code == 403
    assert client_of(vic).post(link).url == "/my-team/"
    assert team_of(vic) == team


def test_several_people_can_join_until_the_team_is_full(team, link, client_of, make_user):
    for number in range(TEAM_SIZE):
        client_of(make_user(f"friend{number}")).post(link)
    assert team.memberships.count() == TEAM_SIZE


@pytest.mark.parametrize("action", ["reset", "off"])
def test_a_replaced_or_disabled_link_stops_working(action, team, link, client_of, bob, vic):
    client_of(bob).post(f"/teams/{team.slug}/join-link/{action}/")
    assert client_of(vic).get(link).status_code == 404
    assert client_of(vic).post(link).status_code == 404
    assert team_of(vic) is None
    client_of(vic).post(link_of(team))
    assert (team_of(vic) == team) == (action == "reset")


def test_a_secret_opens_only_its_own_team(team, eves_team, client_of, vic):
    wrong = [(eves_team.slug, team.join_token), (team.slug, team.join_token[:-1]), (team.slug, "é")]
    for slug, secret in wrong:
        assert client_of(vic).post(f"/teams/{slug}/join/{secret}/").status_code == 404
    assert join_links.find_team(eves_team.slug, "") is None


@pytest.mark.parametrize("how", ["removed", "left", "moved by staff"])
def test_a_former_member_cannot_return_with_the_old_link(how, team, link, client_of, bob, vic):
    client_of(vic).post(link)
    if how == "removed":
        membership.remove(member=Membership.objects.get(user=vic), by=bob)
    elif how == "left":
        membership.leave(user=vic, course=FIRST)
    else:
        assignment.move(course=team.course, user=vic, to=None)
    client_of(vic).post(link)
    assert team_of(vic) is None
    assert client_of(vic).get(link_of(team)).status_code == 200


@pytest.mark.parametrize("how", ["removed", "moved by staff"])
def test_a_removed_member_cannot_return_with_an_invitation(
    how, team, link, client_of, bob, vic, eve
):
    known = [invitations.invite(team=team, by=bob, who=who) for who in ("vic", "x@uni.example")]
    unrelated = invitations.invite(team=team, by=bob, who="eve")
    client_of(vic).post(link)
    if how == "removed":
        membership.remove(member=Membership.objects.get(user=vic), by=bob)
    else:
        assignment.move(course=team.course, user=vic, to=None)
    for invitation in known:
        client_of(vic).post(path_of(invitation), {"answer": "accept"})
    assert team_of(vic) is None
    assert Invitation.objects.get(pk=unrelated.pk).is_open


@pytest.mark.parametrize("how", ["left", "deleted the account"])
def test_an_empty_team_has_no_link(how, team, client_of, bob):
    if how == "left":
        membership.leave(user=bob, course=FIRST)
    else:
        bob.set_password(PASSWORD)
        bob.save()
        client_of(bob).post("/accounts/delete/", {"proof": PASSWORD})
    team.refresh_from_db()
    assert (team.memberships.count(), team.join_token) == (0, "")


@pytest.mark.parametrize("rule", ["staff assign teams", "archived", "roster only", "other team"])
def test_the_link_respects_the_rules_of_the_course(rule, team, link, client_of, make_user):
    Course.objects.update(anyone_joins=rule != "roster only")
    vic = make_user("vic")
    if rule == "staff assign teams":
        Course.objects.update(students_choose_teams=False)
    elif rule == "archived":
        Course.objects.update(archived_at=timezone.now())
    elif rule == "other team":
        membership.create_team(user=vic, name="Larks", course=FIRST)
    assert f'action="{link}"' not in client_of(vic).get(link).text
    client_of(vic).post(link)
    assert team_of(vic) != team


@pytest.mark.parametrize(
    "form", ["{}", " https://pacman.example{}?x=1 ", "https://pacman.example/courses/first{}"]
)
def test_a_pasted_link_leads_to_the_confirmation(form, link, client_of, vic):
    client = client_of(vic)
    response = client.post("/my-team/join/", {"link": form.format(link.rstrip("/"))}, follow=True)
    assert response.redirect_chain == [(link, 302)]
    assert "data-step" in response.text
    assert team_of(vic) is None


@pytest.mark.parametrize("text", ["", "owls", "http://[", "/play/", "/teams/night-owls/join/0/"])
def test_pasting_something_else_is_a_form_error(text, team, client_of, vic):
    response = client_of(vic).post("/my-team/join/", {"link": text})
    assert response.status_code == 422
    assert re.search(r'name="link"[^>]*aria-invalid', response.text)


def test_a_link_opens_the_team_in_its_own_course(robotics, client_of, eve, vic):
    Course.objects.update(anyone_joins=True)
    team = membership.create_team(user=eve, name="Rovers", course=robotics)
    assert client_of(vic).post(link_of(team)).url == "/courses/robotics/my-team/"
    assert team_of(vic) == team


@pytest.mark.parametrize("kind", ["join link", "invitation"])
def test_a_visitor_signs_up_and_joins_with_one_form(kind, team, link, anonymous, bob):
    if kind == "invitation":
        link = path_of(invitations.invite(team=team, by=bob, who=NEW["email"]))
    page = anonymous.get(link).text
    assert (f'value="{NEW["email"]}"' in page) == (kind == "invitation")
    assert 'name="join"' in page
    failed = anonymous.post("/accounts/sign-up/", {**NEW, "password": "", "next": link, "join": ""})
    assert 'name="join"' in failed.text
    assert (
        anonymous.post("/accounts/sign-up/", {**NEW, "next": link, "join": ""}).url == "/my-team/"
    )
    assert team_of(User.objects.get(username="new")) == team


@pytest.mark.parametrize("who", ["vic", "vic@uni.example"])
def test_an_invited_user_signs_in_and_joins_with_one_form(who, team, anonymous, bob, vic):
    vic.set_password(PASSWORD)
    vic.save()
    link = path_of(invitations.invite(team=team, by=bob, who=who))
    assert f'value="{who}"' in anonymous.get(f"/accounts/sign-in/?next={link}").text
    form = {"username": who, "next": link, "join": ""}
    anonymous.post("/accounts/sign-in/", {**form, "password": "wrong"})
    assert team_of(vic) is None
    assert anonymous.post("/accounts/sign-in/", {**form, "password": PASSWORD}).url == "/my-team/"
    assert team_of(vic) == team


def test_a_link_does_not_replace_the_invite_code(link, anonymous, settings):
    settings.REGISTRATION, settings.REGISTRATION_INVITE_CODE = "invite", "secret"
    response = anonymous.post("/accounts/sign-up/", {**NEW, "next": link, "join": ""})
    assert response.status_code == 422


def test_a_new_user_who_may_not_join_keeps_the_account_and_sees_why(link, anonymous):
    Course.objects.update(anyone_joins=False)
    response = anonymous.post("/accounts/sign-up/", {**NEW, "next": link, "join": ""}, follow=True)
    assert "Only invited people" in response.text
    assert team_of(User.objects.get(username="new")) is None
