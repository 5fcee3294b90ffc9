"""Tests for percent-encoding passwords in database and broker URLs."""

from __future__ import annotations

from contextlib import suppress
from urllib.parse import quote

import dj_database_url
import pytest
from django.core.exceptions import ImproperlyConfigured
from hypothesis import given
from hypothesis import strategies as st

from tournament.core.service_urls import encode_credentials

SPECIAL_CHARACTERS = "@:/?#%[]& +é"


def parse_database_url(url: str) -> tuple[str, str, str, str]:
    database = dj_database_url.parse(encode_credentials("DATABASE_URL", url))
    return database["USER"], database["PASSWORD"], database["HOST"], database["NAME"]


@pytest.mark.parametrize("character", SPECIAL_CHARACTERS)
def test_a_special_character_in_a_password_may_be_literal_or_encoded(character: str):
    password = f"se{character}cret"
    expected = ("contest", password, "db.example", "contest")
    assert parse_database_url(f"mysql://contest:{password}@db.example/contest") == expected
    assert (
        parse_database_url(f"mysql://contest:{quote(password, safe='')}@db.example/contest")
        == expected
    )


@given(st.text(st.sampled_from(f"{SPECIAL_CHARACTERS}a1"), min_size=1))
def test_any_encoded_password_round_trips(password: str):
    url = f"mysql://u:{quote(password, safe='')}@[::1]:3306/db?unix_socket=/run/a@b"
    assert parse_database_url(url) == ("u", password, "::1", "db")


@given(st.text(st.sampled_from("@:/?#[]& +éa1"), min_size=1))
def test_a_password_without_a_percent_sign_round_trips_or_is_rejected(password: str):
    with suppress(ImproperlyConfigured):
        assert parse_database_url(f"mysql://u:{password}@host/db") == ("u", password, "host", "db")


@pytest.mark.parametrize("password", ["a/b%40c", "a@other/db?x=y", "50%25/#1"])
def test_an_ambiguous_password_is_rejected_without_being_shown(password: str):
    with pytest.raises(ImproperlyConfigured, match=r"DATABASE_URL .* ambiguous") as refused:
        encode_credentials("DATABASE_URL", f"mysql://contest:{password}@db.example/contest")
    assert password not in str(refused.value)
    assert "@ as %40" in str(refused.value)


@pytest.mark.parametrize(
    "url",
    [
        "sqlite:////srv/a@b/site.sqlite3",
        "mysql://root@localhost/contest?unix_socket=/run/a@b",
        "mysql://localhost/contest",
        "redis://localhost:6379/0",
        "redis://:secret@localhost:6379",
        "filesystem://localhost",
    ],
)
def test_a_url_without_a_special_password_is_unchanged(url: str):
    assert encode_credentials("ANY", url) == url
