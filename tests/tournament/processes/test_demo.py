"""Tests for the agents and the accounts that take part in the demo."""

from __future__ import annotations

import pytest
from django.contrib.auth.hashers import get_hasher

from pacman_engine.teams.upload.archive import read_upload
from tournament.processes.demo import entrants, people


@pytest.mark.parametrize("name", entrants.entrant_names())
def test_every_demo_entrant_is_a_valid_upload(name: str):
    data = entrants.archive_of(name).to_zip()
    assert read_upload(data, f"{name}.zip").to_zip() == data


def test_a_demo_password_works_and_gets_the_usual_hash_at_the_first_sign_in(db, settings):
    settings.PASSWORD_HASHERS = ["django.contrib.auth.hashers.PBKDF2PasswordHasher"]
    (login,) = people.ensure_accounts(students=0)
    assert people.instructor().check_password(login.password)
    assert not get_hasher().must_update(people.instructor().password)
    assert get_hasher().iterations > 100_000
