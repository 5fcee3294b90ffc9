"""Tests for the lock-order check, which the `_locks_in_order` fixture applies to other tests."""

from __future__ import annotations

import pytest
from django.apps import apps
from django.db import transaction

from tests.tournament.core.database.lock_order_checker import (
    lock_order_violations,
    tables_locked_by,
)
from tests.tournament.factories import make_tournament
from tournament.core.database.locks import GUARDED, ORDER
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import MasterSeat, Tournament

pytestmark = pytest.mark.database


@pytest.fixture(autouse=True)
def _locks_in_order():
    """Disable the automatic lock-order check, because these tests violate the order on purpose."""


def test_every_model_appears_in_the_lock_order():
    ours = [m for m in apps.get_models() if m.__module__.startswith("tournament.")]
    assert sorted(model._meta.label for model in ours) == sorted([*ORDER, *GUARDED])


@pytest.mark.parametrize(
    ("sql", "params", "tables"),
    [
        ("SELECT * FROM `tournaments_job` WHERE `id` = %s", [1], []),
        ("SELECT * FROM `tournaments_job` FOR UPDATE", [], ["tournaments_job"]),
        ("UPDATE `tournaments_job` SET `owner` = %s", ["me"], ["tournaments_job"]),
        ("DELETE FROM `tournaments_match` WHERE `id` = %s", [1], ["tournaments_match"]),
        (
            "INSERT INTO `tournaments_auditevent` (`tournament_id`, `job_id`) VALUES (%s, %s)",
            [1, None],
            ["tournaments_tournament"],
        ),
    ],
)
def test_locked_tables_are_inferred_from_the_sql(sql, params, tables):
    assert list(tables_locked_by(sql, params)) == tables


@pytest.mark.django_db
def test_a_lock_order_violation_is_detected(monkeypatch):
    tournament = make_tournament()
    with lock_order_violations(monkeypatch) as violations:
        with transaction.atomic():
            Tournament.objects.select_for_update().get()
            record(tournament=tournament, action="edit", sentence="In order.")
        assert violations == []
        with transaction.atomic():
            Tournament.objects.select_for_update().get()
            MasterSeat.objects.select_for_update().first()
        assert violations == ["tournaments.MasterSeat after tournaments.Tournament"]
