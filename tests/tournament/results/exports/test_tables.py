"""Tests for the CSV, JSON and Excel exports of a tournament."""

from __future__ import annotations

import codecs
import csv
import functools
import io
import json
import re
import zipfile
from concurrent.futures import ThreadPoolExecutor
from xml.etree import ElementTree

import pytest
from django.db import connection
from django.urls import reverse
from hypothesis import given
from hypothesis import strategies as st

from tests.tournament.factories import (
    enter_teams,
    finish_job,
    make_played_tournament,
    make_teams,
    make_tournament,
)
from tournament.core.database.transactions import snapshot
from tournament.core.files import downloads
from tournament.core.http.concurrency import Slots
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.results.exports import tables
from tournament.results.exports.rows import Rows
from tournament.results.exports.tables import as_csv, escape_formula

pytestmark = pytest.mark.database

TABLES = ["standings", "jobs", "matches"]
FORMULAS = ["=1+1", "+1", "-1", "@SUM(A1)", "\tx", "\rx", "=cmd|' /C calc'!A0"]


@pytest.mark.parametrize("text", FORMULAS)
def test_a_formula_is_escaped(text):
    assert escape_formula(text) == f"'{text}"


@given(st.text())
def test_escaping_leaves_no_formula_and_changes_nothing_else(text):
    assert not escape_formula(text).startswith(("=", "+", "-", "@", "\t", "\r"))
    assert escape_formula(text) in (text, f"'{text}")


@given(st.lists(st.text(st.characters(exclude_categories=["Cs"])), min_size=1, max_size=4))
def test_any_text_round_trips_through_csv(names):
    text = "".join(as_csv(Rows({"team": str, "score": lambda _: -3}, names))).removeprefix("\ufeff")
    rows = list(csv.DictReader(io.StringIO(text, newline="")))
    assert [row["team"] for row in rows] == [escape_formula(name) for name in names]
    assert {row["score"] for row in rows} == {"-3"}


def fetch(client, tournament, table, form):
    response = client.get(reverse("tournaments:export", args=[tournament.slug, table, form]))
    assert response.status_code == 200
    assert response["Content-Disposition"].startswith(f'attachment; filename="{tournament.slug}-')
    return response.getvalue()


@pytest.mark.django_db
@pytest.mark.parametrize("name", FORMULAS[:4])
def test_a_team_name_that_looks_like_a_formula_is_escaped_in_every_export(name, anonymous):
    tournament = make_tournament(state=TournamentState.RUNNING)
    job = finish_job(enter_teams(tournament, make_teams(2))[0])
    job.first.team.name = name
    job.first.team.save()
    for table in TABLES:
        text = fetch(anonymous, tournament, table, "csv").decode("utf-8-sig")
        cells = [cell for row in csv.reader(io.StringIO(text, newline="")) for cell in row]
        assert f"'{name}" in cells, table
        assert name not in cells, table


@pytest.mark.django_db
@pytest.mark.parametrize("table", TABLES)
def test_csv_and_json_contain_the_same_rows(table, anonymous):
    tournament = make_played_tournament(4)
    rows = json.loads(fetch(anonymous, tournament, table, "json"))[table]
    text = fetch(anonymous, tournament, table, "csv").decode("utf-8-sig")
    lines = list(csv.DictReader(io.StringIO(text, newline="")))
    assert len(rows) == len(lines) == {"standings": 4, "jobs": 6, "matches": 18}[table]
    assert [list(row) for row in rows] == [list(line) for line in lines]


SHEETS = "{http://schemas.openxmlformats.org/spreadsheetml/2006/main}"


def cells(workbook):
    """Return the cell values of the workbook's first sheet, as a list of rows."""
    with zipfile.ZipFile(io.BytesIO(workbook)) as book:
        texts = {name: book.read(name) for name in book.namelist()}
    for text in texts.values():
        ElementTree.fromstring(text)
    sheet = ElementTree.fromstring(texts["xl/worksheets/sheet1.xml"])
    rows = list(sheet.iter(f"{SHEETS}row"))
    table = [[""] * len(rows[0]) for _ in rows]
    kinds = {"inlineStr": str, "b": lambda text: text == "1", None: float}
    for cell in sheet.iter(f"{SHEETS}c"):
        column, row = re.fullmatch("([A-Z]+)([0-9]+)", cell.get("r")).groups()
        at = functools.reduce(lambda sum, letter: 26 * sum + ord(letter) - 64, column, 0) - 1
        table[int(row) - 1][at] = kinds[cell.get("t")]("".join(cell.itertext()))
    return table


@pytest.mark.django_db
@pytest.mark.parametrize("table", TABLES)
def test_a_workbook_contains_the_same_rows_with_typed_numbers(table, anonymous):
    tournament = make_played_tournament(4)
    Team.objects.filter(pk=tournament.entries.first().team_id).update(name="=1+1 <b>&\x01 Žoë")
    rows = json.loads(fetch(anonymous, tournament, table, "json"))[table]
    head, *found = cells(fetch(anonymous, tournament, table, "xlsx"))
    assert head == list(rows[0])
    wanted = [["" if cell is None else cell for cell in row.values()] for row in rows]
    assert "=1+1 <b>& Žoë" in {cell for row in found for cell in row}
    assert found == json.loads(json.dumps(wanted).replace("\\u0001", ""))


def csv_lines(content):
    return list(csv.reader(io.StringIO(content.decode("utf-8-sig"), newline="")))


@pytest.mark.django_db
def test_a_table_without_rows_has_the_header_of_a_full_one(client_of, ada):
    staff = client_of(ada)
    full, empty = make_played_tournament(2), make_tournament("New", state=TournamentState.RUNNING)
    for table in tables.TABLES:
        header = csv_lines(fetch(staff, full, table, "csv"))[0]
        assert csv_lines(fetch(staff, empty, table, "csv")) == [header], table
        assert cells(fetch(staff, empty, table, "xlsx")) == [header], table


@pytest.mark.django_db
@pytest.mark.parametrize(
    ("path", "column"),
    [
        ("/leaderboard.csv", "rating"),
        ("/instructor/people/invitations.csv", "link"),
        ("/instructor/gradebook.csv", "full_name"),
    ],
)
def test_an_export_of_an_empty_course_has_its_header(path, column, client_of, ada):
    (header,) = csv_lines(client_of(ada).get(path, follow=True).getvalue())
    assert column in header


@pytest.mark.django_db
@pytest.mark.parametrize("table", TABLES)
def test_the_queries_of_an_export_do_not_grow(table, anonymous, django_assert_max_num_queries):
    for size, name in ((3, "small"), (20, "large")):
        tournament = make_played_tournament(size, name=name)
        with django_assert_max_num_queries(8):
            fetch(anonymous, tournament, table, "json")


@pytest.mark.django_db
@pytest.mark.parametrize("path", ["secrets.csv", "jobs.xml", "jobs"])
def test_an_unknown_export_is_not_found(path, anonymous):
    tournament = make_played_tournament(2)
    assert anonymous.get(f"{tournament.get_absolute_url()}{path}").status_code in (301, 404)


@pytest.mark.django_db
def test_a_draft_has_no_export(anonymous, client_of, bob):
    url = reverse("tournaments:export", args=[make_tournament().slug, "jobs", "json"])
    assert anonymous.get(url).status_code == 404
    assert client_of(bob).get(url).status_code == 404


@pytest.mark.django_db
def test_a_csv_file_starts_with_a_byte_order_mark(anonymous):
    content = fetch(anonymous, make_played_tournament(2), "standings", "csv")
    assert content.startswith(codecs.BOM_UTF8 + b"rank,team,")


@pytest.mark.django_db
@pytest.mark.parametrize("table", ["jobs", "matches"])
def test_an_export_is_the_same_for_any_batch_size(table, anonymous, monkeypatch):
    tournament = make_played_tournament(5)
    whole = fetch(anonymous, tournament, table, "json")
    for size in (1, 3, 10):
        monkeypatch.setattr(tables, "BATCH_SIZE", size)
        assert fetch(anonymous, tournament, table, "json") == whole


@pytest.mark.django_db
def test_too_many_concurrent_downloads_get_a_503(anonymous, monkeypatch):
    url = f"{make_played_tournament(2).get_absolute_url()}matches.csv"
    one = Slots(1)
    monkeypatch.setattr(downloads, "slots", lambda kind: one)
    slow = anonymous.get(url)
    refused = anonymous.get(url)
    assert refused.status_code == 503
    assert refused["Retry-After"] == "60"
    assert "Try again in a minute" in refused.content.decode()
    assert slow.getvalue()
    assert anonymous.get(url).getvalue()


@pytest.mark.usefixtures("database_file")
def test_a_snapshot_is_consistent_and_does_not_block_writers():
    tournament = make_played_tournament(2)
    with snapshot():
        before = Tournament.objects.get().name
        with ThreadPoolExecutor(1) as other:
            other.submit(_rename, tournament).result()
        assert Tournament.objects.get().name == before
    assert Tournament.objects.get().name == "Renamed"


def _rename(tournament):
    Tournament.objects.filter(pk=tournament.pk).update(name="Renamed")
    connection.close()
