"""Tests for who gets the keys to a browser's drafts, and for what the browser may cache."""

from __future__ import annotations

import pytest

pytestmark = pytest.mark.django_db


def storage(client):
    return client.get("/play/").context["given"]["storage"]


def test_a_visitors_drafts_go_to_the_first_account_that_signs_in(client, bob, eve):
    visitor = storage(client)["own"]
    assert storage(client)["own"] == visitor
    client.force_login(bob)
    client.get("/accounts/")
    client.post("/accounts/sign-out/")
    later_visitor = storage(client)["own"]

    client.force_login(eve)
    eves = storage(client)
    assert eves["inherited"] == [later_visitor]
    client.post("/accounts/sign-out/")
    client.force_login(bob)
    bobs = storage(client)
    assert bobs["inherited"] == [visitor]
    stores = (visitor, later_visitor, eves["own"], bobs["own"])
    assert len({one["name"] for one in stores} | {one["key"] for one in stores}) == 8


@pytest.mark.parametrize("path", ["/", "/accounts/", "/my-team/", "/play/", "/play/?data"])
def test_a_signed_in_users_pages_are_not_stored(client_of, bob, path):
    assert "no-store" in client_of(bob).get(path)["Cache-Control"]
