"""Every address of BOINC clients, walked as everybody: who has signed in means nothing there."""

from __future__ import annotations

import pytest
from django.test import Client

from tournament.domain.permissions import TABLE, Audience, Resource
from tournament.web.boinc.urls import before_attaching, urlpatterns

pytestmark = [pytest.mark.django_db, pytest.mark.database]
TOKEN = "0" * 32
# What strangers without a key or token get, by address and method.
WALK = {
    "": ("get", 200),
    "get_project_config.php": ("get", 200),
    "lookup_account.php": ("get", 200),
    "create_account.php": ("get", 200),
    "scheduler": ("post", 200),
    "file_upload_handler/<str:result>/<str:token>": ("post", 200),
    "download/<str:name>": ("get", 404),
    "download/<str:result>/<str:token>/<str:name>": ("get", 404),
}


def path_of(route):
    for name, value in (("<str:result>", "pacman_1_0"), ("<str:token>", TOKEN)):
        route = route.replace(name, value)
    return "/boinc/" + route.replace("<str:name>", "pacman_" + TOKEN)


def test_every_address_of_clients_is_walked():
    assert {str(entry.pattern) for entry in urlpatterns} == set(WALK)


def test_the_table_opens_them_to_everybody():
    assert TABLE[Resource.BOINC] == frozenset(Audience)


@pytest.mark.parametrize("route", WALK)
def test_a_session_opens_nothing_more(route, ada, bob, client_of):
    method, status = WALK[route]
    answers = [
        getattr(browser, method)(path_of(route))
        for browser in (Client(), client_of(bob), client_of(ada))
    ]
    assert [answer.status_code for answer in answers] == [status] * 3
    assert len({answer.content for answer in answers}) == 1
    for answer in answers:
        assert "sessionid" not in answer.cookies
        assert answer.headers["Cache-Control"] == "no-store"


@pytest.mark.parametrize("entry", before_attaching, ids=str)
def test_what_clients_ask_before_they_attach_is_answered_at_the_top_too(entry, bob, client_of):
    answer = client_of(bob).get(f"/{entry.pattern}")
    assert (answer.status_code, answer.headers["Content-Type"]) == (200, "text/xml; charset=utf-8")
    assert answer.headers["Cache-Control"] == "no-store"
