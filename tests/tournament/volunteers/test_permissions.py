"""Tests that every URL for BOINC clients responds the same way whether or not a user is
signed in.
"""

from __future__ import annotations

import pytest
from django.test import Client

from tournament.domain.permissions import PERMISSIONS, Audience, Resource
from tournament.web.boinc.urls import attach_urlpatterns, urlpatterns

pytestmark = [pytest.mark.django_db, pytest.mark.database]
TOKEN = "0" * 32
# Maps each URL pattern to its HTTP method and the status code for a request without a key or token.
ENDPOINTS = {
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


def test_every_client_url_is_covered():
    assert {str(entry.pattern) for entry in urlpatterns} == set(ENDPOINTS)


def test_the_permission_table_opens_client_urls_to_everybody():
    assert PERMISSIONS[Resource.BOINC] == frozenset(Audience)


@pytest.mark.parametrize("route", ENDPOINTS)
def test_a_session_grants_no_extra_access(route, ada, bob, client_of):
    method, status = ENDPOINTS[route]
    responses = [
        getattr(browser, method)(path_of(route))
        for browser in (Client(), client_of(bob), client_of(ada))
    ]
    assert [response.status_code for response in responses] == [status] * 3
    assert len({response.content for response in responses}) == 1
    for response in responses:
        assert "sessionid" not in response.cookies
        assert response.headers["Cache-Control"] == "no-store"


@pytest.mark.parametrize("entry", attach_urlpatterns, ids=str)
def test_urls_used_before_attaching_also_work_at_the_site_root(entry, bob, client_of):
    response = client_of(bob).get(f"/{entry.pattern}")
    assert (response.status_code, response.headers["Content-Type"]) == (
        200,
        "text/xml; charset=utf-8",
    )
    assert response.headers["Cache-Control"] == "no-store"
