"""Tests for the HTML validity, size and query counts of the account, team and submission pages."""

from __future__ import annotations

from typing import Any

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from tests.tournament.built_once import built_once
from tests.tournament.pipeline.submissions.upload_factories import (
    READY,
    complete_check,
    ready_agent,
    upload_agent,
)
from tests.tournament.web.agents.html_checker import HtmlChecker
from tests.tournament.web.page_weight import page_weight
from tournament.classroom.teams.invitations import invite
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Membership

pytestmark = pytest.mark.django_db
FAULTY = {
    **READY,
    "verdict": "rejected",
    "stdout": "one\ntwo\n",
    "warnings": ["slow"],
    "fault": {
        "kind": "crash",
        "agent": 1,
        "move": 3,
        "message": "ZeroDivisionError",
        "hint": "Do not.",
        "traceback": [
            {"file": "myTeam.py", "line": 3, "function": "f", "code": "1 / 0", "own": True},
            {"file": "driver.py", "line": 9, "function": "g", "code": "f()", "own": False},
        ],
    },
}
PAGES = {
    None: """/ /accounts/sign-in/ /accounts/sign-up/ /accounts/reset/ /accounts/reset/sent/
        /accounts/reset/x/y/ /teams/night-owls/ /nothing/ {invitation} /teams/night-owls/join/x/""",
    "bob": """/ /my-team/ /agents/{ready}/ /agents/{faulty}/ /agents/{waiting}/ /agents/{foreign}/
        /accounts/ /accounts/email/ /accounts/password/ /teams/night-owls/
        /my-team/submissions/ /my-team/results/ /my-team/members/""",
    "vic": "/ /my-team/ {invitation}",
    "ada": """/instructor/course/ /new-course/ /my-team/ /instructor/
        /instructor/?show=alone /instructor/people/
        /instructor/people/?q=nobody /teams/night-owls/ /agents/{faulty}/""",
}


@pytest.fixture
@built_once
def names(bob: User, eve: User, vic: User, ada: User, bobs_team: Any, eves_team: Any) -> Any:
    mailed = invite(team=bobs_team, by=bob, who="x@uni.example")
    invite(team=bobs_team, by=bob, who="vic")
    return {
        "ready": ready_agent(bobs_team, bob).pk,
        "faulty": complete_check(upload_agent(bobs_team, bob), FAULTY).pk,
        "waiting": upload_agent(bobs_team, bob).pk,
        "foreign": ready_agent(eves_team, eve).pk,
        "invitation": "/" + mailed.link.split("/", 3)[3],
    }


@pytest.fixture
def browse(client_of: Any, anonymous: Any) -> Any:
    def client(name: str | None) -> Any:
        return anonymous if name is None else client_of(User.objects.get(username=name))

    return client


@pytest.mark.parametrize(
    ("name", "path"), [(name, path) for name, paths in PAGES.items() for path in paths.split()]
)
def test_every_page_is_valid_html_without_inline_code(
    name: str | None, path: str, names: Any, browse: Any
) -> None:
    response = browse(name).get(path.format(**names))
    assert HtmlChecker(response.text).faults == []
    assert "default-src 'self'" in response["Content-Security-Policy"]
    assert "unsafe" not in response["Content-Security-Policy"]
    assert len(response.content) < 60_000


def test_the_html_checker_detects_problems() -> None:
    bad = '<h1>a</h1><h3 style="x">b</h2><input id="q"><img><script>1</script><a href="//x">'
    faults = " / ".join(HtmlChecker(bad).faults)
    for text in ("style", "</h2>", "no label", "no alternative", "script", "leaves", "left out"):
        assert text in faults


def test_the_home_page_and_its_assets_stay_under_150_kb(anonymous: Any) -> None:
    assert page_weight(anonymous.get("/").text) < 150_000


@pytest.mark.parametrize(
    "path",
    [
        "/",
        "/my-team/",
        "/my-team/submissions/",
        "/my-team/results/",
        "/my-team/members/",
        "/teams/night-owls/",
    ],
)
def test_the_query_count_does_not_grow_with_submissions_or_members(
    path: str, browse: Any, bob: User, make_user: Any, bobs_team: Any, settings: Any
) -> None:
    def queries() -> int:
        client = browse("bob")
        with CaptureQueriesContext(connection) as found:
            assert client.get(path).status_code == 200
        return len(found)

    settings.UPLOADS_PER_HOUR = 100
    ready_agent(bobs_team, bob)
    few = queries()
    for number in range(4):
        Membership.objects.create(team=bobs_team, user=make_user(f"friend{number}"))
        ready_agent(bobs_team, bob)
    assert queries() == few
    assert few <= 19


def test_the_404_and_403_pages_explain_the_problem(names: Any, browse: Any) -> None:
    unknown = browse("bob").get("/nothing/")
    assert (unknown.status_code, "Go to the home page" in unknown.text) == (404, True)
    forbidden = browse("bob").get(f"/agents/{names['foreign']}/")
    assert (forbidden.status_code, "another team" in forbidden.text) == (403, True)


def test_a_missing_csrf_token_shows_that_the_form_has_expired(bob: User) -> None:
    from django.test import Client

    client = Client(enforce_csrf_checks=True)
    client.force_login(bob)
    response = client.post("/my-team/found/", {"name": "X"})
    assert (response.status_code, "form has expired" in response.text) == (403, True)


def test_the_instructor_page_of_an_empty_site_shows_the_next_step(client_of, ada):
    text = client_of(ada).get("/instructor/").content.decode()
    assert "Set up your course" in text
    assert "Nothing needs" not in text
