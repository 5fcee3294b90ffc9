"""How breaches of the order of locks are found; `_locks_in_order` watches all other tests."""

from __future__ import annotations

import pytest
from django.apps import apps
from django.db import transaction

from tests.tournament.core.database.locking import locked_by, watched_locks
from tests.tournament.factories import make_tournament
from tournament.core.database.locks import GUARDED, ORDER
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import MasterSeat, Tournament

pytestmark = pytest.mark.database


@pytest.fixture(autouse=True)
def _locks_in_order():
    """Here the order is broken on purpose."""


def test_every_table_of_the_site_has_its_place():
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
def test_a_statement_tells_what_it_locks(sql, params, tables):
    assert list(locked_by(sql, params)) == tables


@pytest.mark.django_db
def test_a_transaction_that_breaks_the_order_is_noticed(monkeypatch):
    tournament = make_tournament()
    with watched_locks(monkeypatch) as breaches:
        with transaction.atomic():
            Tournament.objects.select_for_update().get()
            record(tournament=tournament, action="edit", sentence="In order.")
        assert breaches == []
        with transaction.atomic():
            Tournament.objects.select_for_update().get()
            MasterSeat.objects.select_for_update().first()
        assert breaches == ["tournaments.MasterSeat after tournaments.Tournament"]
