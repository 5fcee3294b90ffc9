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

from tests.tournament.permission_matrix import (
    A,
    Endpoint,
    I,
    M,
    O,
    S,
    T,
    access_violations,
    allow,
    cross_course_violations,
    uncovered_patterns,
)
from tests.tournament.pipeline.submissions.upload_factories import ready_agent
from tournament.classroom.teams import join_links
from tournament.classroom.teams.invitations import invite
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Invitation, Membership
from tournament.domain.permissions import PERMISSIONS, Audience, Resource, allowed, audiences
from tournament.web.common.access import sign_in_reason_for
from tournament.web.volunteers.views.volunteer import ACCOUNT_REQUIRED

pytestmark = [pytest.mark.django_db, pytest.mark.database]


ENDPOINTS = [
    Endpoint("/", allow(A, S, M, I)),
    Endpoint("/guide/", allow(A, S, M, I)),
    Endpoint("/get-started/", allow(A, S, M, I)),
    *(Endpoint(f"/api{end}", allow(A, S, M, I)) for end in ("", "/", "/v1/docs", "/v1/docs/")),
    Endpoint("/runtime/", allow(A, S, M, I)),
    Endpoint("/arrival/", allow(A, S, M, I)),
    Endpoint("/live-strip/", allow(A, S, M, I)),
    Endpoint("/accounts/sign-up/", allow(A)),
    Endpoint("/accounts/sign-in/", allow(A)),
    Endpoint("/accounts/reset/", allow(A, S, M, I)),
    Endpoint("/accounts/reset/sent/", allow(A, S, M, I)),
    Endpoint("/accounts/", allow(S, M, I)),
    Endpoint("/accounts/name/", allow(S, M, I)),
    Endpoint("/accounts/email/", allow(S, M, I)),
    Endpoint("/accounts/email/send/", allow(S, M, I), "post"),
    Endpoint("/accounts/sign-up/sent/", allow(A, S, M, I)),
    Endpoint("/accounts/password/", allow(S, M, I)),
    *(Endpoint("/accounts/tokens/", allow(S, M, I), method) for method in ("get", "post")),
    Endpoint("/accounts/tokens/revoke/", allow(S, M, I), "post"),
    Endpoint("/my-team/", allow(S, M, I)),
    Endpoint("/my-team/status/", allow(S, M, I)),
    Endpoint("/my-team/versions/", allow(S, M, I)),
    Endpoint("/my-team/summary/", allow(S, M, I)),
    Endpoint("/my-team/submissions/", allow(S, M, I)),
    Endpoint("/my-team/results/", allow(S, M, I)),
    Endpoint("/my-team/statistics/", allow(S, M, I)),
    Endpoint("/my-team/members/", allow(S, M, I)),
    Endpoint("/my-team/join/", allow(S, M, I), "post"),
    Endpoint("/teams/{slug}/join/{secret}/", allow(A, S, M, I)),
    Endpoint("/teams/{slug}/join/{secret}/", allow(S, M, I), "post"),
    Endpoint("/teams/{slug}/join-link/reset/", allow(M), "post"),
    Endpoint("/teams/{slug}/join-link/off/", allow(M), "post"),
    Endpoint("/my-team/found/", allow(S, M, I), "post"),
    Endpoint("/my-team/enrol/", allow(S, M, I), "post"),
    Endpoint("/my-team/leave/", allow(S, M, I), "post"),
    Endpoint("/my-team/upload/", allow(S, M, I), "post"),
    Endpoint("/my-team/invite/", allow(S, M, I), "post"),
    Endpoint("/teams/{slug}/", allow(A, S, M, I)),
    Endpoint("/teams/{slug}/matches/", allow(A, S, M, I)),
    Endpoint("/teams/{slug}/matches/replays.zip", allow(A, S, M, I)),
    Endpoint("/teams/{slug}/give/", allow(T, I), "post"),
    Endpoint("/agents/{agent}/", allow(M, T, I)),
    Endpoint("/agents/{agent}/report/", allow(M, T, I)),
    Endpoint("/agents/{agent}/source/", allow(M, T, I)),
    Endpoint("/agents/{agent}/film.gif", allow(M, T, I)),
    Endpoint("/agents/{agent}/matches/1/", allow(M, T, I)),
    Endpoint("/agents/{agent}/matches/1/film.json", allow(M, T, I)),
    Endpoint("/agents/{agent}/matches/1/notes-red.json", allow(M, T, I)),
    Endpoint("/agents/{agent}/matches/1/debug/red/", allow(M, T, I)),
    Endpoint("/agents/{agent}/matches/1/proof.json", allow(M, T, I)),
    Endpoint("/agents/{agent}/play/", allow(M, T, I)),
    Endpoint("/agents/{agent}/publish/", allow(I), "post"),
    *(Endpoint("/instructor/game/", allow(I), method) for method in ("get", "post")),
    Endpoint("/instructor/game/checks/", allow(I)),
    Endpoint("/play/", allow(A, S, M, I)),
    Endpoint("/play/api.json", allow(A, S, M, I)),
    Endpoint("/library/", allow(A, S, M, I)),
    Endpoint("/library/files/paths.py", allow(A, S, M, I)),
    Endpoint(f"/library/{'0' * 64}.zip", allow(A, S, M, I)),
    Endpoint(f"/play/teams/{'0' * 64}.zip", allow(A, S, M, I)),
    Endpoint("/agents/{agent}/again/", allow(M, T, I), "post"),
    Endpoint("/agents/{agent}/choose/", allow(M), "post"),
    Endpoint("/agents/{agent}/late/", allow(M), "post"),
    Endpoint("/memberships/{membership}/remove/", allow(M, T, I), "post"),
    Endpoint("/invitations/{invitation}/revoke/", allow(M), "post"),
    Endpoint("/invitations/{token}/", allow(A, S, M, I)),
    Endpoint("/invitations/{token}/", allow(S, M, I), "post"),
    Endpoint("/instructor/", allow(T, I)),
    Endpoint("/instructor/work/again/", allow(I), "post"),
    Endpoint("/instructor/teams.csv", allow(T, I)),
    Endpoint("/instructor/teams.xlsx", allow(T, I)),
    Endpoint("/instructor/people/", allow(T, I)),
    Endpoint("/instructor/people/promote/", allow(I), "post"),
    Endpoint("/instructor/people/import/", allow(I)),
    *(Endpoint("/instructor/people/sync/", allow(I), method) for method in ("get", "post")),
    Endpoint("/instructor/course/disconnect/", allow(I), "post"),
    Endpoint("/instructor/people/invitations.csv", allow(I)),
    Endpoint("/instructor/people/remind/", allow(T, I), "post"),
    Endpoint("/instructor/teams/draw/", allow(T, I), "post"),
    Endpoint("/instructor/baselines/", allow(T, I)),
    Endpoint("/instructor/baselines/", allow(I), "post"),
    Endpoint("/instructor/baselines/ladder/", allow(I), "post"),
    Endpoint("/instructor/course/access/", allow(I), "post"),
    Endpoint("/instructor/course/link/", allow(I), "post"),
    Endpoint("/teams/{slug}/ranking/", allow(I), "post"),
    Endpoint("/instructor/course/", allow(T, I)),
    Endpoint("/instructor/course/", allow(I), "post"),
    Endpoint("/rules/", allow(A, S, M, I)),
    Endpoint("/instructor/course/rules/", allow(I)),
    Endpoint("/instructor/course/rules/", allow(I), "post"),
    Endpoint("/instructor/course/archive/", allow(O), "post"),
    *(Endpoint("/instructor/course/delete/", allow(O), method) for method in ("get", "post")),
    Endpoint("/teams/{slug}/add/", allow(T, I), "post"),
    Endpoint("/teams/{slug}/rename/", allow(T, I), "post"),
    Endpoint("/teams/{slug}/merge/", allow(T, I), "post"),
    Endpoint("/teams/{slug}/retire/", allow(I), "post"),
    Endpoint("/teams/{slug}/strength/", allow(I), "post"),
    Endpoint("/memberships/{membership}/lead/", allow(T, I), "post"),
    Endpoint("/people/{person}/", allow(T, I)),
    Endpoint("/people/{person}/remind/", allow(T, I), "post"),
    Endpoint("/people/{person}/team/", allow(T, I), "post"),
    Endpoint("/people/{person}/participation/", allow(I), "post"),
    Endpoint("/people/{person}/role/", allow(I), "post"),
    Endpoint("/people/{person}/account/", allow(I), "post"),
    Endpoint("/people/{person}/merge/", allow(I)),
    Endpoint("/people/{person}/merge/{person}/", allow(I)),
    Endpoint("/people/{person}/merge/{person}/", allow(I), "post"),
    Endpoint("/people/{person}/remove/", allow(I), "post"),
    Endpoint("/people/{person}/delete/", allow(O), "post"),
    Endpoint("/courses/", allow(A, S, M, I)),
    Endpoint("/courses/first", allow(A, S, M, I)),
    Endpoint("/view-as-student/", allow(T, I)),
    Endpoint("/view-as-student/end/", allow(S, M, I), "post"),
    Endpoint("/new-course/", allow(I)),
    Endpoint("/join/", allow(S, M, I), "post"),
    Endpoint("/join/abc/", allow(A, S, M, I)),
    Endpoint("/join/course/abc/", allow(A, S, M, I)),
    Endpoint("/accounts/connect/", allow(S, M, I)),
    Endpoint("/accounts/data.zip", allow(S, M, I)),
    Endpoint("/accounts/delete/", allow(S, M, I)),
]


@pytest.fixture
def names(bob: User, bobs_team: Any, eves_team: Any, vic: User) -> dict[str, Any]:
    agent = ready_agent(bobs_team, bob)
    invitation = invite(team=bobs_team, by=bob, who="somebody@uni.example")
    join_links.reset(team=bobs_team)
    bobs_team.refresh_from_db()
    return {
        "secret": bobs_team.join_token,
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
    assert access_violations(ENDPOINTS, names, audience, people[audience]) == []


def test_the_permission_table_covers_every_resource() -> None:
    assert set(PERMISSIONS) == set(Resource)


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
    for endpoint in ENDPOINTS:
        path = endpoint.path.format(**names)
        redirect = (
            anonymous.get(path) if endpoint.method == "get" and A not in endpoint.open_to else None
        )
        if redirect is None or path.endswith(
            ("/status/", "/versions/", "/report/", ".gif", ".json")
        ):
            continue  # page fragments and embedded files
        page = anonymous.get(redirect.url).content.decode()
        assert sign_in_reason_for(path), path
        assert escape(sign_in_reason_for(path)) in page, path
        assert f'name="next" value="{path}"' in page, path


def test_the_volunteer_sign_up_page_does_not_mention_agents(anonymous: Client) -> None:
    page = anonymous.get("/accounts/sign-up/?next=/volunteer/").content.decode()
    assert escape(ACCOUNT_REQUIRED) in page
    assert "submit agents" not in page


def test_a_form_posted_while_signed_out_leads_back_to_its_page(anonymous: Client) -> None:
    def sent_from(page: str) -> str:
        headers = {"Referer": f"http://testserver{page}"}
        return str(anonymous.post("/volunteer/name/", headers=headers).url)

    assert sent_from("/volunteer/?device=1").endswith("?next=/volunteer/%3Fdevice%3D1")
    assert sent_from("/my-team/invite/").endswith("?next=/my-team/")


def test_owning_another_course_grants_no_access(names, robotics, ida, client_of):
    assert cross_course_violations(ENDPOINTS, names, client_of(ida)) == []


def test_the_permission_matrix_covers_every_url() -> None:
    elsewhere = ["/accounts/sign-out/", "/accounts/reset/MQ/token/", "/invitations/1/answer/"]
    elsewhere += [f"/images/{'0' * 64}.wasm", "/favicon.ico", "/kit/a.whl"]
    elsewhere += ["/accounts/confirm/x/", "/accounts/existing/"]
    names = {"slug": "owls", "agent": 1, "membership": 1, "invitation": 1, "token": "x"}
    names["secret"] = "x"
    apps = ("", "accounts", "agents", "play", "courses", "course", "rosters", "api_reference")
    assert uncovered_patterns(ENDPOINTS, *apps, person=1, elsewhere=elsewhere, **names) == []


def test_an_unknown_submission_returns_404(client_of: Any, ada: User) -> None:
    assert not Agent.objects.exists()
    assert client_of(ada).get("/agents/1/").status_code == 404
