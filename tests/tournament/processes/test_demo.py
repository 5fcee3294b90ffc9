"""Tests for the agents and the accounts that take part in the demo."""

from __future__ import annotations

import random
import sys
from types import SimpleNamespace

import pytest
from django.contrib.auth.hashers import get_hasher

from pacman_engine.agents import BAD_TEAMS
from pacman_engine.teams.upload.archive import read_upload
from tournament.processes.demo import entrants, people
from tournament.processes.demo.tournament import LENGTH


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


def test_exactly_one_demo_team_forfeits_on_purpose():
    assert len(BAD_TEAMS.intersection(entrants.entrant_names())) == 1


def test_the_crasher_passes_its_check_and_fails_in_only_some_matches(monkeypatch):
    monkeypatch.setitem(
        sys.modules, "crasher", SimpleNamespace(createTeam=lambda *_, after: int(after))
    )
    module = {}
    exec(entrants.archive_of("crasher").files["myTeam.py"], module)
    module["random"] = random.Random(0)
    moves = [4 * module["createTeam"](0, 2, True) for _ in range(100)]
    assert min(moves) > 100  # The length of the check's match.
    assert 10 < sum(move <= LENGTH for move in moves) < 50
