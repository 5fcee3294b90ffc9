"""Tests for the form in which names are compared, searched and sorted."""

import sqlite3
from contextlib import closing
from types import SimpleNamespace

import pytest
from django.db import connection
from django.db.models import F

from tournament.core.database.folding import Folded, add_sqlite_function, fold, search
from tournament.domain.agents.models import Team


@pytest.mark.parametrize(
    ("text", "folded"),
    [
        ("Anna BERG", "anna berg"),
        ("Łukasz Weiß", "lukasz weiss"),
        ("Ægir Þórður", "aegir thordur"),
        ("Ёлкин", "елкин"),
        ("Zoë\tBerg", "zoe\tberg"),  # A tab has no Unicode name.
    ],
)
def test_folding_removes_case_and_accents(text, folded):
    assert fold(text) == folded


@pytest.mark.parametrize(
    ("text", "found"),
    [("NÍGHT", [0, 1]), ("owl night", [0]), ("owlsnight", []), ("n i g h t x", [0, 1])],
)
def test_a_search_needs_each_of_its_first_five_words_in_some_field(make_team, text, found):
    teams = [make_team(name).pk for name in ("Night Owls", "Nïght Jars", "Larks")]
    rows = Team.objects.annotate(nothing=F("agents__filename"))
    assert sorted(search(rows, ["name", "nothing", "slug"], text)) == [teams[at] for at in found]


def test_sqlite_can_sort_and_index_folded_names():
    with closing(sqlite3.connect(":memory:")) as database:
        add_sqlite_function(SimpleNamespace(vendor="sqlite", connection=database))
        database.execute("CREATE TABLE people (name)")
        database.execute(f"CREATE INDEX folded ON people ({Folded.function}(name))")
        database.execute("INSERT INTO people VALUES ('Zoe'), ('Åse'), (NULL), ('bob')")
        rows = database.execute(f"SELECT name FROM people ORDER BY {Folded.function}(name)")
        assert [name for (name,) in rows] == [None, "Åse", "bob", "Zoe"]


def test_mysql_sorts_by_a_collation_instead_of_the_function():
    query = Team.objects.all().query
    key = Folded("name").resolve_expression(query)
    sql, _ = key.as_mysql(query.get_compiler(connection=connection), connection)
    assert ("COLLATE" in sql, Folded.function in sql) == (True, False)
