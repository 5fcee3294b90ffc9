"""Tests for the page that creates, lists and revokes personal access tokens."""

from datetime import timedelta

import pytest
from django.contrib.sessions.models import Session
from django.test import Client
from django.utils import timezone

from pacman_engine.client import token_format
from tests.tournament.web.api.clients import API, api_client, token_for
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import MAX_TOKEN_NAME, AccessToken, User
from tournament.domain.accounts.tokens import MAX_TOKENS, issue_token
from tournament.web.agents.forms import CONSENT

pytestmark = pytest.mark.django_db

PAGE = "/accounts/tokens/"
REVOKE = f"{PAGE}revoke/"
LAPTOP = {"name": "Laptop", "days": "30", "can_submit": "on", "consent": "on"}


def shown_tokens(response):
    return token_format.PATTERN.findall(response.text)


def account_of(text):
    return Client().get(f"{API}/me", headers={"Authorization": f"Bearer {text}"})


def suggested(browser, query):
    form = browser.get(PAGE + query).context["form"]
    ticked = [name for name in ("can_submit", "has_staff_rights", "consent") if form[name].value()]
    return form["name"].value(), ticked


def test_the_account_page_and_the_api_link_to_the_page(bob, client_of, settings):
    assert f'href="{PAGE}"' in client_of(bob).get("/accounts/").text
    assert Client().get(API).json()["tokens_url"] == settings.SITE_URL + PAGE


def test_a_new_token_works_and_comes_with_the_login_command(bob, client_of, clock, settings):
    response = client_of(bob).post(PAGE, LAPTOP)
    (text,) = shown_tokens(response)
    assert f'"pacman-engine login {settings.SITE_URL}"' in response.text
    assert account_of(text).json()["token"]["scopes"] == ["read", "submit"]
    assert bob.access_tokens.get().expires_at == timezone.now() + timedelta(days=30)


def test_a_token_is_shown_once_and_stored_nowhere(bob, client_of):
    browser = client_of(bob)
    response = browser.post(PAGE, LAPTOP)
    (text,) = shown_tokens(response)
    assert "no-store" in response["Cache-Control"]
    sessions = [one.get_decoded() for one in Session.objects.all()]
    stored = (response.headers, browser.cookies, sessions, list(AccessToken.objects.values()))
    assert text[-38:] not in repr(stored)
    assert "messages" not in browser.cookies
    assert shown_tokens(browser.get(PAGE)) == []


@pytest.mark.parametrize("name", ["Laptop", " LAPTOP "])
def test_a_reload_creates_no_second_token(bob, client_of, name):
    browser = client_of(bob)
    browser.post(PAGE, LAPTOP)
    response = browser.post(PAGE, LAPTOP | {"name": name})
    assert (response.status_code, shown_tokens(response)) == (422, [])
    assert bob.access_tokens.count() == 1


def test_only_the_submit_scope_needs_the_consent_of_the_upload_form(bob, client_of):
    browser = client_of(bob)
    form = browser.post(PAGE, LAPTOP | {"consent": ""}).context["form"]
    assert (list(form.errors), form["consent"].label) == (["consent"], CONSENT)
    assert not bob.access_tokens.exists()
    browser.post(PAGE, {"name": "Reader", "days": "7"})
    assert bob.access_tokens.get().scopes == ["read"]


def test_only_staff_can_choose_the_staff_scope(bob, ida, robotics, client_of):
    for user, is_staff in ((bob, False), (ida, True)):
        browser = client_of(user)
        assert ('name="has_staff_rights"' in browser.get(PAGE).text) == is_staff
        browser.post(PAGE, LAPTOP | {"has_staff_rights": "on"})
        assert [one.has_staff_rights for one in user.access_tokens.all()] == [True] * is_staff


def test_the_student_view_creates_tokens_without_the_staff_scope(ada, client_of):
    browser = client_of(ada)
    browser.post("/view-as-student/")
    assert 'name="has_staff_rights"' not in browser.get(PAGE).text
    assert browser.post(PAGE, LAPTOP | {"has_staff_rights": "on"}).status_code == 422
    browser.post(PAGE, LAPTOP)
    assert ada.access_tokens.get().scopes == ["read", "submit"]


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        ("", (None, [])),
        ("?name=&scopes=submit&consent=on", (None, ["can_submit"])),
        ("?name=CI&scopes=read", ("CI", [])),
        ("?scopes=Submit,+staff", (None, ["can_submit", "has_staff_rights"])),
        ("?scopes=read&scopes=staff", (None, ["has_staff_rights"])),
        ("?scopes=unknown&name=test", ("test 2", [])),
        (f"?name={'x' * 500}", ("x" * MAX_TOKEN_NAME, [])),
    ],
    ids=range(7),
)
def test_a_link_can_fill_in_the_form(ada, client_of, query, expected):
    token_for(ada)
    assert suggested(client_of(ada), query) == expected


@pytest.mark.parametrize(
    "wrong",
    [
        {"name": " "},
        {"name": "a\0b"},
        {"name": "x" * (MAX_TOKEN_NAME + 1)},
        {"name": f"{token_format.PREFIX}abc"},
        {"days": "366"},
        {"days": "9" * 30},
        {"days": ""},
    ],
)
def test_invalid_input_creates_no_token(bob, client_of, wrong):
    response = client_of(bob).post(PAGE, LAPTOP | wrong)
    assert (response.status_code, list(response.context["form"].errors)) == (422, list(wrong))
    assert not bob.access_tokens.exists()


@pytest.mark.database
def test_a_name_stays_one_line_of_text(bob, client_of):
    browser = client_of(bob)
    browser.post(PAGE, LAPTOP | {"name": "<b>Zoë\n💻\x1b[2J"})
    assert bob.access_tokens.get().name == "<b>Zoë 💻␛[2J"
    assert "<b>Zo" not in browser.get(PAGE).text


def test_the_number_of_unexpired_tokens_is_limited(bob, client_of):
    for _ in range(MAX_TOKENS):
        token_for(bob)
    browser = client_of(bob)
    assert browser.post(PAGE, LAPTOP).status_code == 422
    first = bob.access_tokens.last()
    bob.access_tokens.filter(pk=first.pk).update(name="Laptop", expires_at=timezone.now())
    response = browser.post(PAGE, LAPTOP)
    assert len(shown_tokens(response)) == 1
    assert browser.get(PAGE).context["tokens"][-1] == first


@pytest.mark.parametrize("change", [{"is_active": False}, {"password": "another"}])
def test_no_token_is_issued_if_the_account_changes_during_the_request(bob, change):
    User.objects.filter(pk=bob.pk).update(**change)
    with pytest.raises(Refusal):
        issue_token(user=bob, name="Late", scopes=[], expires_at=timezone.now())


def test_a_revoked_token_stops_working(bob, client_of):
    kept, revoked = api_client(bob), api_client(bob)
    client_of(bob).post(REVOKE, {"id": bob.access_tokens.first().pk})
    assert [one.get(f"{API}/me").status_code for one in (kept, revoked)] == [200, 401]


def test_nobody_else_sees_or_revokes_a_token(bob, ada, client_of):
    token_for(bob)
    browser = client_of(ada)
    assert browser.get(PAGE).context["tokens"] == []
    for key in (bob.access_tokens.get().pk, "", "9" * 5000, "\0"):
        assert browser.post(REVOKE, {"id": key}).status_code == 302
    assert bob.access_tokens.exists()


def test_a_token_cannot_create_another_token(bob):
    assert api_client(bob).post(PAGE, LAPTOP).url.startswith("/accounts/sign-in/")
