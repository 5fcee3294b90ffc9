"""Tests for signing up, including registration limits and name validation."""

from __future__ import annotations

from typing import Any

import pytest
from django.core.exceptions import ValidationError
from django.test import Client
from hypothesis import given
from hypothesis import strategies as st

from tournament.domain.accounts.models import Role, User
from tournament.domain.accounts.names import (
    MAX_USERNAME_LENGTH,
    clean_title,
    clean_username,
    is_all_visible,
)

pytestmark = [pytest.mark.django_db, pytest.mark.database]
VALID_FORM = {"username": "zoe", "email": "zoe@uni.example", "password": "correct horse battery"}


def sign_up(client: Client, **changes: str) -> Any:
    return client.post("/accounts/sign-up/", {**VALID_FORM, **changes})


def test_signing_up_makes_a_student_and_signs_in(anonymous: Client) -> None:
    response = sign_up(anonymous)
    assert response.status_code == 302
    zoe = User.objects.get()
    assert (zoe.username, zoe.role, zoe.is_demo) == ("zoe", Role.STUDENT, False)
    assert anonymous.get("/my-team/").status_code == 200


def test_nobody_can_sign_up_as_an_instructor(anonymous: Client) -> None:
    sign_up(anonymous, role="instructor", is_staff="on", is_superuser="on")
    zoe = User.objects.get()
    assert (zoe.role, zoe.is_staff, zoe.is_superuser) == (Role.STUDENT, False, False)


@pytest.mark.parametrize("email", ["zoe@uni.example", "ZOE@Uni.Example", " zoe@UNI.example "])
def test_emails_are_unique_regardless_of_case(
    anonymous: Client, make_user: Any, email: str
) -> None:
    make_user("other", email="zoe@uni.example")
    response = sign_up(anonymous, email=email)
    assert response.status_code == 422
    assert "already exists" in response.context["form"].errors["email"][0]
    assert "already exists" in response.text


@pytest.mark.parametrize("username", ["bob", "BOB", "\uff42\uff4f\uff42"])
def test_usernames_are_unique_regardless_of_case_and_width(
    anonymous: Client, bob: User, username: str
) -> None:
    response = sign_up(anonymous, username=username)
    assert response.status_code == 422
    assert "username is taken" in response.content.decode()


@pytest.mark.parametrize(
    "username", ["", "a b", "-x", "x" * 31, "<b>", "bob@uni", "b\u0301b", "x/y"]
)
def test_an_invalid_username_is_rejected(anonymous: Client, username: str) -> None:
    assert sign_up(anonymous, username=username).status_code == 422
    assert not User.objects.exists()


@pytest.mark.parametrize("password", ["short", "12345678901", "password123", "zoe@uni.example"])
def test_a_weak_password_gives_a_field_error(anonymous: Client, password: str) -> None:
    response = sign_up(anonymous, password=password)
    assert response.status_code == 422
    assert 'id="id_password_error"' in response.content.decode()


def test_the_invite_code_is_required_and_checked(anonymous: Client, settings: Any) -> None:
    settings.REGISTRATION, settings.REGISTRATION_INVITE_CODE = "invite", "maze-at-night"
    assert sign_up(anonymous).status_code == 422
    assert sign_up(anonymous, invite_code="maze-at-noon").status_code == 422
    assert sign_up(anonymous, invite_code=" maze-at-night ").status_code == 302


@pytest.mark.parametrize(
    ("email", "taken"),
    [
        ("zoe@uni.example", True),
        ("zoe@UNI.example", True),
        ("zoe@evil.example", False),
        ("zoe@sub.uni.example", False),
        ("zoe@uni.example.evil.org", False),
    ],
)
def test_only_addresses_of_the_domain_may_sign_up(
    anonymous: Client, settings: Any, email: str, taken: bool
) -> None:
    settings.REGISTRATION, settings.REGISTRATION_DOMAINS = "domain", ["uni.example"]
    settings.HAS_MAIL_SERVER = True
    assert (sign_up(anonymous, email=email).status_code == 302) is taken
    assert "@uni.example" in anonymous.get("/accounts/sign-up/").content.decode() or taken


def test_sign_up_redirects_to_the_next_url(anonymous: Client) -> None:
    assert sign_up(anonymous, next="/guide/").url == "/guide/"


@pytest.mark.parametrize(
    "target", ["https://evil.example/", "//evil.example", "javascript:alert(1)"]
)
def test_sign_up_never_redirects_to_another_site(anonymous: Client, target: str) -> None:
    assert sign_up(anonymous, next=target).url == "/my-team/"


@given(st.text(max_size=60))
def test_clean_username_is_idempotent(text: str) -> None:
    try:
        name = clean_username(text)
    except ValidationError:
        return
    assert clean_username(name) == name
    assert name.isascii()
    assert len(name) <= MAX_USERNAME_LENGTH


@given(st.text(max_size=60))
def test_clean_title_is_idempotent_and_returns_only_visible_characters(text: str) -> None:
    try:
        name = clean_title(text, max_length=40)
    except ValidationError:
        return
    assert clean_title(name, max_length=40) == name
    assert is_all_visible(name)
    assert 1 <= len(name) <= 40


@pytest.mark.parametrize(("field", "value"), [("username", "a b"), ("email", "x@y.z")])
def test_an_invalid_field_gets_exactly_one_error(anonymous: Client, field: str, value: str) -> None:
    form = sign_up(anonymous, **{field: value}).context["form"]
    assert list(form.errors) == [field]
    assert len(form.errors[field]) == 1
