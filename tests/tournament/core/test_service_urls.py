from __future__ import annotations

from contextlib import suppress
from urllib.parse import quote

import dj_database_url
import pytest
from django.core.exceptions import ImproperlyConfigured
from hypothesis import given
from hypothesis import strategies as st

from tournament.core.service_urls import encoded

ODD = "@:/?#%[]& +é"


def read(url: str) -> tuple[str, str, str, str]:
    database = dj_database_url.parse(encoded("DATABASE_URL", url))
    return database["USER"], database["PASSWORD"], database["HOST"], database["NAME"]


@pytest.mark.parametrize("character", ODD)
def test_a_password_with_an_odd_character_may_be_typed_or_encoded(character: str):
    password = f"se{character}cret"
    meant = ("contest", password, "db.example", "contest")
    assert read(f"mysql://contest:{password}@db.example/contest") == meant
    assert read(f"mysql://contest:{quote(password, safe='')}@db.example/contest") == meant


@given(st.text(st.sampled_from(f"{ODD}a1"), min_size=1))
def test_any_password_means_itself_when_it_is_encoded(password: str):
    url = f"mysql://u:{quote(password, safe='')}@[::1]:3306/db?unix_socket=/run/a@b"
    assert read(url) == ("u", password, "::1", "db")


@given(st.text(st.sampled_from("@:/?#[]& +éa1"), min_size=1))
def test_any_password_without_a_percent_sign_means_itself_or_is_refused(password: str):
    with suppress(ImproperlyConfigured):
        assert read(f"mysql://u:{password}@host/db") == ("u", password, "host", "db")


@pytest.mark.parametrize("password", ["a/b%40c", "a@other/db?x=y", "50%25/#1"])
def test_a_password_that_can_be_read_in_two_ways_is_refused_without_showing_it(password: str):
    with pytest.raises(ImproperlyConfigured, match=r"DATABASE_URL .* ambiguous") as refused:
        encoded("DATABASE_URL", f"mysql://contest:{password}@db.example/contest")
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
def test_what_has_no_odd_password_stays_as_it_is(url: str):
    assert encoded("ANY", url) == url
