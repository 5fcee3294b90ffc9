"""Tests for `DjangoStore`, which stores the BOINC project's state in the site's database.

They run the conformance suite for BOINC stores and check the query plans.
"""

from __future__ import annotations

from contextlib import suppress

import pytest
from django.db import OperationalError, connection
from django.test.utils import CaptureQueriesContext

from pymw_bridge.boinc.store import StoreUnavailable
from tests.pymw_bridge.boinc.store.conformance import StoreConformance, StoreUnderThreads
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.models import Device
from tournament.volunteers.services.devices import revoke_device

pytestmark = pytest.mark.database

# MySQL 9 has another default format.
EXPLAIN = "EXPLAIN QUERY PLAN" if connection.vendor == "sqlite" else "EXPLAIN FORMAT=TRADITIONAL"


class InDjango:
    @pytest.fixture
    def store(self, db):
        return DjangoStore()

    @pytest.fixture
    def make_device(self, make_volunteers_device):
        return make_volunteers_device

    @pytest.fixture
    def revoke(self, store):
        return lambda device: revoke_device(device=Device.objects.get(pk=device.id))


@pytest.mark.django_db
class TestTheStoreInDjango(InDjango, StoreConformance):
    pass


@pytest.mark.django_db(transaction=True)
@pytest.mark.usefixtures("database_file")
class TestTheStoreInDjangoUnderThreads(InDjango, StoreUnderThreads):
    def thread_ends(self):
        connection.close()

    @pytest.mark.parametrize("times", [2, 99])
    def test_a_deadlocked_transaction_is_retried(self, store, world, times):
        host = world.host()
        ends = iter(range(times))

        def deadlock(execute, sql, *given):
            if sql.lstrip().startswith("UPDATE") and next(ends, None) is not None:
                raise OperationalError(1213, "Deadlock found when trying to get lock")
            return execute(sql, *given)

        with connection.execute_wrapper(deadlock), suppress(StoreUnavailable):
            store.atomically(lambda: store.record_outcomes(host.id, valid=1))
        assert store.host(host.id).valid == (1 if times == 2 else 0)


@pytest.mark.django_db
@pytest.mark.parametrize(
    ("index", "ask"),
    [
        ("result_open_queue", lambda store, **more: store.unsent(trusted=False, **more)),
        ("result_queue", lambda store, **more: store.unsent(trusted=True, **more)),
        ("result_trusted_queue", lambda store, **_: store.unsent_for_trusted(limit=10)),
    ],
)
def test_each_queue_query_uses_its_own_index(index, ask):
    with CaptureQueriesContext(connection) as captured:
        ask(DjangoStore(), limit=10)
        ask(DjangoStore(), limit=10, after=(3, 1.0, 7))
    for query in captured:
        with connection.cursor() as cursor:
            cursor.execute(f"{EXPLAIN} {query['sql']}")
            plan = str(cursor.fetchall())
        assert f"{index} " in plan or f"'{index}'" in plan
        assert "TEMP B-TREE" not in plan
        assert "filesort" not in plan


@pytest.mark.django_db
def test_the_assignees_of_results_are_read_from_an_index():
    with CaptureQueriesContext(connection) as captured:
        DjangoStore().recipients([1, 2])
    (query,) = captured
    with connection.cursor() as cursor:
        cursor.execute(f"{EXPLAIN} {query['sql']}")
        plan = str(cursor.fetchall())
    assert "volunteers_result_workunit_id" in plan
    assert "SCAN" not in plan
