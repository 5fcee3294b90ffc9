"""Tests for the migrations that convert how marking schemes are stored."""

import json
from decimal import Decimal
from importlib import import_module
from pathlib import Path

import pytest
from django.core.management import call_command
from django.db import connection
from django.db.migrations.loader import MigrationLoader
from django.utils import timezone

from tests.tournament.classroom.grades.old_schemes import digest_of_marks, old_terms
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import make_tournament
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.terms import Terms
from tournament.domain.courses.models import FIRST

MIGRATION = import_module("tournament.classroom.grades.migrations.0015_marks_as_parts")
RECORDED = json.loads(Path(__file__).with_name("old_schemes.json").read_text("utf-8"))


def migrate(*target):
    call_command("migrate", *target, verbosity=0, skip_checks=True)


@pytest.fixture
def _locks_in_order():
    """Turn off the lock-order check, which knows only today's tables."""


@pytest.fixture
def old_gradings(transactional_db):
    """Return the old `Grading` manager, after undoing the migrations that convert marks."""
    name = "0011_terms_of_runs"
    migrate("grades", name)
    yield (
        MigrationLoader(None)
        .project_state(("grades", name))
        .apps.get_model("grades.Grading")
        .objects
    )
    migrate()


def test_converted_schemes_give_the_marks_and_explanations_of_their_fields():
    for seed, recorded in enumerate(RECORDED):
        old = old_terms(seed)
        new = MIGRATION.converted(old)
        assert new.keys().isdisjoint(MIGRATION.FIELDS)
        assert digest_of_marks(Terms.read(new), seed) == recorded, old


@pytest.mark.database
def test_an_upgrade_keeps_the_current_terms_and_those_of_started_runs(old_gradings):
    def add(**fields):
        return old_gradings.create(course_id=FIRST, name="Marks", **fields).pk

    earlier = [{"terms": old_terms(seed), "runs": [seed]} for seed in range(20)]
    columns = {
        seed: add(**old_terms(seed), earlier_terms=earlier)
        for seed in range(20, 60)
        if "is_exact" not in old_terms(seed)
    }
    manual, run = add(manual_maximum=20), make_tournament(started_at=timezone.now()).pk
    whole = add(tournament_id=run, parts=parts_of(points=8))
    thirds = [{"measure": "matches", "against": "teams", "steps": [[66.67, 8]]}]
    exact = add(tournament_id=run, parts=thirds, for_place=Decimal("2.5"), late_penalty=10)

    migrate()

    found = Grading.objects.in_bulk()
    for seed, pk in columns.items():
        assert digest_of_marks(found[pk].terms, seed) == RECORDED[seed]
    for seed in range(len(earlier)):
        assert digest_of_marks(found[pk].terms_of(seed), seed) == RECORDED[seed]
    assert Grading.objects.get(pk=manual, parts__isnull=True, earlier_terms__isnull=True).most == 20
    assert (found[whole].parts, found[whole].earlier_terms) == (parts_of(points=8), None)
    kept, current = found[exact].terms_of(run), found[exact].terms
    assert (kept.scheme.is_exact, current.scheme.is_exact) == (True, False)
    assert (kept.scheme.most, kept.late) == (Decimal("10.5"), current.late)
    assert [part.is_converted for part in kept.scheme.parts] == [False, True]
    with connection.cursor() as cursor:
        table = connection.introspection.get_table_description(cursor, Grading._meta.db_table)
    assert {column.name for column in table}.isdisjoint(MIGRATION.FIELDS)
