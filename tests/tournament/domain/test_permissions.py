"""Tests for the permission table, and the permission matrix of the site's main URLs.

A new URL makes the coverage test fail until the URL is listed in `ENDPOINTS`, either in this module
or in the `test_permissions.py` of its app.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest
from django.test import Client
from django.utils.html import escape

from tests.tournament.permission_matrix import A, I, M, O, S, Stop, T, to, trespass, unwalked, walk
from tests.tournament.pipeline.submissions.uploads import ready_agent
from tournament.classroom.teams.invitations import invite
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Invitation, Membership
from tournament.domain.permissions import TABLE, Audience, Resource, allowed, audiences
from tournament.web.common.access import purpose_of
from tournament.web.volunteers.views.volunteer import IN_YOUR_NAME

pytestmark = [pytest.mark.django_db, pytest.mark.database]


WALK = [
    Stop("/", to(A, S, M, I)),
    Stop("/guide/", to(A, S, M, I)),
    Stop("/get-started/", to(A, S, M, I)),
    Stop("/runtime/", to(A, S, M, I)),
    Stop("/arrival/", to(A, S, M, I)),
    Stop("/live-strip/", to(A, S, M, I)),
    Stop("/accounts/sign-up/", to(A)),
    Stop("/accounts/sign-in/", to(A)),
    Stop("/accounts/reset/", to(A, S, M, I)),
    Stop("/accounts/reset/sent/", to(A, S, M, I)),
    Stop("/accounts/", to(S, M, I)),
    Stop("/accounts/name/", to(S, M, I)),
    Stop("/accounts/email/", to(S, M, I)),
    Stop("/accounts/password/", to(S, M, I)),
    Stop("/my-team/", to(S, M, I)),
    Stop("/my-team/status/", to(S, M, I)),
    Stop("/my-team/versions/", to(S, M, I)),
    Stop("/my-team/found/", to(S, M, I), "post"),
    Stop("/my-team/enrol/", to(S, M, I), "post"),
    Stop("/my-team/leave/", to(S, M, I), "post"),
    Stop("/my-team/upload/", to(S, M, I), "post"),
    Stop("/my-team/invite/", to(S, M, I), "post"),
    Stop("/teams/{slug}/", to(A, S, M, I)),
    Stop("/teams/{slug}/give/", to(T, I), "post"),
    Stop("/agents/{agent}/", to(M, T, I)),
    Stop("/agents/{agent}/report/", to(M, T, I)),
    Stop("/agents/{agent}/source/", to(M, T, I)),
    Stop("/agents/{agent}/film.gif", to(M, T, I)),
    Stop("/agents/{agent}/matches/1/", to(M, T, I)),
    Stop("/agents/{agent}/matches/1/film.json", to(M, T, I)),
    Stop("/agents/{agent}/matches/1/notes-red.json", to(M, T, I)),
    Stop("/agents/{agent}/matches/1/proof.json", to(M, T, I)),
    Stop("/agents/{agent}/play/", to(M, T, I)),
    Stop("/agents/{agent}/publish/", to(I), "post"),
    Stop("/play/", to(A, S, M, I)),
    Stop(f"/play/teams/{'0' * 64}.zip", to(A, S, M, I)),
    Stop("/agents/{agent}/again/", to(M, T, I), "post"),
    Stop("/agents/{agent}/choose/", to(M), "post"),
    Stop("/memberships/{membership}/remove/", to(M, T, I), "post"),
    Stop("/invitations/{invitation}/revoke/", to(M), "post"),
    Stop("/invitations/{token}/", to(A, S, M, I)),
    Stop("/invitations/{token}/", to(S, M, I), "post"),
    Stop("/instructor/", to(T, I)),
    Stop("/instructor/work/again/", to(I), "post"),
    Stop("/instructor/teams/", to(T, I)),
    Stop("/instructor/teams.csv", to(T, I)),
    Stop("/instructor/teams.xlsx", to(T, I)),
    Stop("/instructor/people/", to(T, I)),
    Stop("/instructor/people/promote/", to(I), "post"),
    Stop("/instructor/people/import/", to(I)),
    Stop("/instructor/people/remind/", to(T, I), "post"),
    Stop("/instructor/teams/draw/", to(T, I), "post"),
    Stop("/instructor/baselines/", to(T, I)),
    Stop("/instructor/baselines/", to(I), "post"),
    Stop("/instructor/course/", to(T, I)),
    Stop("/instructor/course/", to(I), "post"),
    Stop("/instructor/course/archive/", to(O), "post"),
    Stop("/teams/{slug}/add/", to(T, I), "post"),
    Stop("/teams/{slug}/rename/", to(T, I), "post"),
    Stop("/teams/{slug}/merge/", to(T, I), "post"),
    Stop("/teams/{slug}/retire/", to(I), "post"),
    Stop("/memberships/{membership}/lead/", to(T, I), "post"),
    Stop("/people/{person}/", to(T, I)),
    Stop("/people/{person}/remind/", to(T, I), "post"),
    Stop("/people/{person}/team/", to(T, I), "post"),
    Stop("/people/{person}/role/", to(I), "post"),
    Stop("/people/{person}/account/", to(I), "post"),
    Stop("/people/{person}/remove/", to(I), "post"),
    Stop("/people/{person}/delete/", to(O), "post"),
    Stop("/courses/", to(A, S, M, I)),
    Stop("/courses/first", to(A, S, M, I)),
    Stop("/new-course/", to(I)),
    Stop("/join/", to(S, M, I), "post"),
    Stop("/join/abc/", to(A, S, M, I)),
    Stop("/accounts/connect/", to(S, M, I)),
    Stop("/accounts/data.zip", to(S, M, I)),
    Stop("/accounts/delete/", to(S, M, I)),
]


@pytest.fixture
def names(bob: User, bobs_team: Any, eves_team: Any, vic: User) -> dict[str, Any]:
    agent = ready_agent(bobs_team, bob)
    invitation = invite(team=bobs_team, by=bob, who="somebody@uni.example")
    return {
        "slug": bobs_team.slug,
        "agent": agent.pk,
        "person": bob.enrolments.get().pk,
        "membership": Membership.objects.get(user=bob).pk,
        "invitation": invitation.pk,
        "token": invitation.link.rstrip("/").rpartition("/")[2],
    }


@pytest.mark.parametrize("audience", list(Audience))
def test_each_role_can_access_exactly_the_permitted_urls(
    audience: Audience, names: dict[str, Any], people: dict[Audience, Client]
) -> None:
    assert walk(WALK, names, audience, people[audience]) == []


def test_the_permission_table_covers_every_resource() -> None:
    assert set(TABLE) == set(Resource)


def test_sources_and_logs_are_for_members_and_instructors_only(
    ada: User, bob: User, eve: User, vic: User, bobs_team: Any, eves_team: Any
) -> None:
    for resource in (Resource.SOURCE, Resource.LOGS):
        may = [user for user in (ada, bob, eve, vic) if allowed(user, resource, bobs_team)]
        assert may == [ada, bob]


def test_a_member_is_a_member_of_their_own_team_only(
    bob: User, bobs_team: Any, eves_team: Any
) -> None:
    assert audiences(bob, bobs_team) == {Audience.STUDENT, Audience.MEMBER}
    assert audiences(bob, eves_team) == {Audience.STUDENT}
    assert audiences(bob) == {Audience.STUDENT}


def test_a_former_member_loses_access_to_reports_and_sources(
    bob: User, bobs_team: Any, client_of: Any
) -> None:
    agent = ready_agent(bobs_team, bob)
    client = client_of(bob)
    assert client.get(f"/agents/{agent.pk}/source/").status_code == 200
    client.post("/my-team/leave/")
    for path in (f"/agents/{agent.pk}/source/", f"/agents/{agent.pk}/"):
        assert client.get(path).status_code == 403


@pytest.mark.parametrize("action", ["answer", "revoke"])
def test_an_outsider_cannot_answer_or_revoke_an_invitation(
    action: str, bob: User, eve: User, vic: User, bobs_team: Any, client_of: Callable[..., Client]
) -> None:
    invitation = invite(team=bobs_team, by=bob, who="vic")
    response = client_of(eve).post(f"/invitations/{invitation.pk}/{action}/", {"answer": "accept"})
    assert response.status_code in (403, 404)
    assert Invitation.objects.get().state == "open"


def test_a_team_page_hides_submissions_from_non_members(
    bob: User, eve: User, bobs_team: Any, client_of: Any
) -> None:
    agent = ready_agent(bobs_team, bob)
    path = f"/teams/{bobs_team.slug}/"
    assert f"/agents/{agent.pk}/" in client_of(bob).get(path).content.decode()
    for client in (client_of(eve), Client()):
        page = client.get(path).content.decode()
        assert f"/agents/{agent.pk}/" not in page
        assert agent.filename not in page
        assert "@uni.example" not in page


def test_signing_in_redirects_to_the_requested_page(bob: User, bobs_team: Any) -> None:
    agent = ready_agent(bobs_team, bob)
    client = Client()
    redirect = client.get(f"/agents/{agent.pk}/")
    form = {"username": "bob", "password": "correct horse battery"}
    back = client.post(redirect.url, form)
    assert back.url == f"/agents/{agent.pk}/"


def test_the_sign_in_page_explains_why_it_is_needed_and_links_back(
    names: dict[str, Any], anonymous: Client
) -> None:
    for endpoint in WALK:
        path = endpoint.path.format(**names)
        redirect = (
            anonymous.get(path) if endpoint.method == "get" and A not in endpoint.open_to else None
        )
        if redirect is None or path.endswith(
            ("/status/", "/versions/", "/report/", ".gif", ".json")
        ):
            continue  # page fragments and embedded files
        page = anonymous.get(redirect.url).content.decode()
        assert purpose_of(path), path
        assert escape(purpose_of(path)) in page, path
        assert f'name="next" value="{path}"' in page, path


def test_the_volunteer_sign_up_page_does_not_mention_agents(anonymous: Client) -> None:
    page = anonymous.get("/accounts/sign-up/?next=/volunteer/").content.decode()
    assert escape(IN_YOUR_NAME) in page
    assert "submit agents" not in page


def test_a_form_posted_while_signed_out_leads_back_to_its_page(anonymous: Client) -> None:
    def sent_from(page: str) -> str:
        headers = {"Referer": f"http://testserver{page}"}
        return str(anonymous.post("/volunteer/name/", headers=headers).url)

    assert sent_from("/volunteer/?device=1").endswith("?next=/volunteer/%3Fdevice%3D1")
    assert sent_from("/my-team/invite/").endswith("?next=/my-team/")


def test_owning_another_course_grants_no_access(names, robotics, ida, client_of):
    assert trespass(WALK, names, client_of(ida)) == []


def test_the_permission_matrix_covers_every_url() -> None:
    elsewhere = ["/accounts/sign-out/", "/accounts/reset/MQ/token/", "/invitations/1/answer/"]
    elsewhere += [f"/images/{'0' * 64}.wasm", "/favicon.ico", "/kit/a.whl"]
    names = {"slug": "owls", "agent": 1, "membership": 1, "invitation": 1, "token": "x"}
    apps = ("", "accounts", "agents", "play", "courses", "course", "rosters")
    assert unwalked(WALK, *apps, person=1, elsewhere=elsewhere, **names) == []


def test_an_unknown_submission_returns_404(client_of: Any, ada: User) -> None:
    assert not Agent.objects.exists()
    assert client_of(ada).get("/agents/1/").status_code == 404
