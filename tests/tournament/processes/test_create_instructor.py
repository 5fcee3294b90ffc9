"""Tests for `manage.py make_instructor --create`."""

from __future__ import annotations

import io

import pytest
from django.core.management import CommandError, call_command

from tournament.domain.accounts.models import User
from tournament.domain.courses.enrolment import owners_of
from tournament.domain.courses.models import FIRST
from tournament.processes.management.commands import make_instructor

pytestmark = pytest.mark.django_db
PASSWORD = " correct horse $%#@ "


@pytest.fixture
def create(monkeypatch: pytest.MonkeyPatch):
    def run(*names: str, email: str = "ada@uni.example", password: str = PASSWORD) -> None:
        monkeypatch.setattr("sys.stdin", io.StringIO(f"{password}\n"))
        call_command("make_instructor", *names, create=email, stdout=io.StringIO())

    return run


def test_the_first_instructor_can_sign_in_and_owns_the_course(create, client, settings):
    settings.REGISTRATION, settings.REGISTRATION_INVITE_CODE = "invite", "only for students"
    create("Ada")
    assert client.login(username="ada", password=PASSWORD)
    assert User.objects.get().pk in owners_of(FIRST)


@pytest.mark.parametrize(
    ("names", "options"),
    [
        (["ada"], {"password": "password"}),
        (["ada"], {"password": ""}),
        (["ada"], {"email": "ada"}),
        (["ada"], {"email": ""}),
        (["not a username"], {}),
        (["ada", "bob"], {}),
    ],
)
def test_invalid_details_create_nothing(create, names, options):
    with pytest.raises(CommandError):
        create(*names, **options)
    assert not User.objects.exists()


def test_someone_who_took_the_username_first_does_not_become_an_instructor(create):
    stranger = User.objects.create_user("ada", "stranger@elsewhere.example", "their own password")
    with pytest.raises(CommandError):
        create("ada")
    stranger.refresh_from_db()
    assert not stranger.is_instructor
    assert stranger.check_password("their own password")


def test_a_password_typed_at_a_terminal_must_be_repeated(monkeypatch: pytest.MonkeyPatch):
    typed = iter([PASSWORD, "a typing error", PASSWORD, PASSWORD])
    monkeypatch.setattr("sys.stdin.isatty", lambda: True)
    monkeypatch.setattr(make_instructor, "getpass", lambda prompt: next(typed))
    with pytest.raises(CommandError):
        call_command("make_instructor", "ada", create="ada@uni.example")
    call_command("make_instructor", "ada", create="ada@uni.example", stdout=io.StringIO())
    assert User.objects.get().check_password(PASSWORD)
