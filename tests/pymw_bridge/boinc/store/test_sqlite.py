"""Tests for `SqliteStore`: the store conformance suite, plus behaviour specific to SQLite."""

from __future__ import annotations

import sqlite3
import threading
from contextlib import closing
from dataclasses import replace
from functools import partial

import pytest

from pymw_bridge.boinc.rows import Host, Result, Workunit
from pymw_bridge.boinc.sqlite import SqliteStore
from pymw_bridge.boinc.sqlite.schema import VERSION
from pymw_bridge.boinc.states import Reach, ServerState
from pymw_bridge.boinc.store import StoreUnavailable
from tests.pymw_bridge.boinc.store.conformance import StoreConformance, StoreUnderThreads
from tests.timeouts import LONG_TIMEOUT


@pytest.fixture
def path(tmp_path):
    return tmp_path / "project.sqlite3"


@pytest.fixture
def open_store(path):
    """Factory that opens a `SqliteStore` on this test's file, and closes it at teardown."""
    opened = []

    def make(**options):
        opened.append(SqliteStore(path, **options))
        return opened[-1]

    yield make
    for store in opened:
        store.close()


@pytest.fixture
def connections(monkeypatch):
    """A list that collects every SQLite connection opened during the test."""
    opened = []
    connect = sqlite3.connect

    def connecting(*args, **options):
        opened.append(connect(*args, **options))
        return opened[-1]

    monkeypatch.setattr(sqlite3, "connect", connecting)
    return opened


class InSqlite:
    @pytest.fixture
    def store(self, open_store):
        return open_store()

    @pytest.fixture
    def make_device(self, store):
        return store.add_device

    @pytest.fixture
    def revoke(self, store):
        return lambda device: store.revoke_device(device.id)


class TestTheStoreInSqlite(InSqlite, StoreConformance):
    pass


class TestTheStoreInSqliteUnderThreads(InSqlite, StoreUnderThreads):
    pass


def fill(store, length):
    """Queue `length` results that any host may take.

    The same number of results for trusted hosts only is queued ahead of them.
    """
    for reach, priority, each_has in [(Reach.TRUSTED, 5, 10), (Reach.VOLUNTEERS, 0, 1)]:
        workunits = store.add_workunits(
            [
                Workunit(0, f"w{reach}_{n}", f"k{reach}_{n}", "app", 1.0, 1e9, reach=reach)
                for n in range(length // each_has)
            ]
        )
        store.add_results(
            [
                Result(0, f"{unit.name}_{n}", unit.id, 1.0, priority=priority, reach=reach)
                for unit in workunits
                for n in range(each_has)
            ]
        )


def count_vm_steps(connection, work):
    """Return the number of SQLite VM instructions that `work()` executes, in hundreds."""
    taken = []
    connection.set_progress_handler(lambda: taken.append(1), 100)
    try:
        work()
    finally:
        connection.set_progress_handler(None, 0)
    return len(taken)


QUERIES = {
    "queue": lambda store: store.unsent(trusted=False, limit=20),
    "queue of the trusted": lambda store: store.unsent(trusted=True, limit=20),
    "middle of the queue": lambda store: store.unsent(
        trusted=False, limit=20, after=(0, 1.0, MIDDLE[store])
    ),
    "middle of what is for the trusted": lambda store: store.unsent(
        trusted=True, limit=20, after=(5, 1.0, MIDDLE[store] // 3)
    ),
    "expired": lambda store: store.wake_expired(now=1e6),
    "due": lambda store: store.due(now=1e6, limit=100),
    "to validate": lambda store: store.to_validate(limit=100),
    "to assimilate": lambda store: store.to_assimilate(limit=100),
    "to delete": lambda store: store.to_delete(limit=100),
    "assigned": lambda store: store.assigned_to(1),
    "named": lambda store: store.results_named(["w2_7_0", "w1_8_0"]),
    "by key": lambda store: store.workunits_by_key(["k2_7", "k1_8"]),
    "recipients": lambda store: store.recipients([5, 6, 7]),
    "public file": lambda store: store.public_file("nothing"),
}
LENGTHS = (1_000, 20_000)
MIDDLE = {}
"""For each store, the ID of a result in the middle of the queue for untrusted hosts."""


@pytest.fixture(scope="module")
def short_and_long(tmp_path_factory):
    """Return a dict from queue length to a database file with a queue of that length.

    The long queue is twenty times as long as the short queue.
    """
    files = {length: tmp_path_factory.mktemp("queue") / "project.sqlite3" for length in LENGTHS}
    for length, path in files.items():
        with closing(SqliteStore(path)) as store:
            fill(store, length)
    return files


@pytest.mark.parametrize("asked", list(QUERIES))
def test_query_cost_does_not_grow_with_the_queue(short_and_long, connections, asked):
    cost = {}
    for length, path in short_and_long.items():
        with closing(SqliteStore(path)) as store:
            MIDDLE[store] = length * 3 // 2
            ask = partial(store.atomically, partial(QUERIES[asked], store))
            ask()  # prepares the statements
            cost[length] = count_vm_steps(connections[-1], ask)
            del MIDDLE[store]
    short, long = cost.values()
    assert long <= 2 * short + 5


def test_missing_columns_are_added_when_an_old_file_is_opened(open_store, path):
    store = open_store()
    (stored,) = store.add_workunits([Workunit(0, "w", "k", "app", 1.0, 1.0, label="red : blue")])
    store.close()
    with closing(sqlite3.connect(path)) as connection:
        for column in ("label", "reach", "excluded", "needs_trusted", "memory_bound"):
            connection.execute(f"ALTER TABLE workunit DROP COLUMN {column}")
    assert open_store().workunit(stored.id) == replace(stored, label="")


def test_data_persists_after_reopening(open_store):
    store = open_store()
    device, key = store.add_device("ann", created=5.0, email="ann@example.org", admitted=False)
    store.close()
    again = open_store()
    assert again.device(key) == device
    assert again.devices() == [device]
    assert (device.created, device.email, device.admitted) == (5.0, "ann@example.org", False)


def test_an_account_key_is_not_stored_in_plain_text(open_store, path):
    store = open_store()
    _, key = store.add_device("ann")
    store.close()
    assert key.encode() not in path.read_bytes()


def test_a_revoked_device_is_not_listed(open_store):
    store = open_store()
    (one, _), (other, _) = store.add_device("ann"), store.add_device("bob")
    assert store.revoke_device(one.id)
    assert not store.revoke_device(one.id)
    assert not store.revoke_device(99)
    assert store.devices() == [other]


def test_distrusting_a_host_requires_a_reason(open_store):
    store = open_store()
    with pytest.raises(ValueError, match="reason"):
        store.distrust_host(store.server_host().id, reason="")


@pytest.mark.parametrize(
    "take_lock",
    [
        lambda store: store.host(1, lock=True),
        lambda store: store.lock_workunit(1),
        lambda store: store.due(now=1.0, limit=1),
    ],
    ids=["host", "workunit", "due"],
)
def test_a_lock_outside_a_transaction_is_refused(open_store, take_lock):
    with pytest.raises(RuntimeError, match="atomically"):
        take_lock(open_store())


@pytest.mark.parametrize(
    "content",
    [b"no database at all" * 100, None, VERSION + 1],
    ids=["text", "another program", "another version"],
)
def test_a_foreign_file_is_rejected_and_left_unchanged(path, content):
    if isinstance(content, bytes):
        path.write_bytes(content)
    else:
        with closing(sqlite3.connect(path)) as connection:
            connection.execute("CREATE TABLE other (x)")
            connection.execute(f"PRAGMA user_version = {content or 0}")
    before = path.read_bytes()
    with pytest.raises(ValueError, match=path.name):
        SqliteStore(path)
    assert path.read_bytes()[100:] == before[100:]  # the header may have switched to WAL mode


def test_a_folder_that_does_not_exist_makes_the_store_unavailable(tmp_path):
    with pytest.raises(StoreUnavailable):
        SqliteStore(tmp_path / "nowhere" / "project.sqlite3")


def test_several_threads_can_create_the_file_concurrently(path):
    failed = []
    start = threading.Barrier(4)

    def make():
        start.wait(LONG_TIMEOUT)
        try:
            SqliteStore(path).close()
        except Exception as error:
            failed.append(error)

    threads = [threading.Thread(target=make) for _ in range(4)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(LONG_TIMEOUT)
    assert failed == []


@pytest.fixture
def busy(path):
    """Provide `busy()`, which holds a write lock on another connection until the test ends."""
    with closing(sqlite3.connect(path, isolation_level=None)) as other:
        yield lambda: other.execute("BEGIN IMMEDIATE")
        if other.in_transaction:
            other.execute("ROLLBACK")


def test_a_database_that_stays_busy_is_unavailable_and_nothing_was_changed(open_store, busy):
    store = open_store(wait=0.0)
    host = store.add_host(Host(0, 5, 0))
    busy()
    ran = []
    with pytest.raises(StoreUnavailable, match="lock"):
        store.atomically(lambda: ran.append(1))
    with pytest.raises(StoreUnavailable):
        store.record_outcomes(host.id, valid=1)
    assert ran == []
    assert store.host(host.id) == host


def test_writers_wait_for_each_other(open_store, path):
    store = open_store()
    entered, leave = threading.Event(), threading.Event()

    def occupy():
        def work():
            entered.set()
            assert leave.wait(LONG_TIMEOUT)

        store.atomically(work)

    thread = threading.Thread(target=occupy)
    thread.start()
    assert entered.wait(LONG_TIMEOUT)
    threading.Timer(0.05, leave.set).start()
    assert store.add_host(Host(0, 5, 0)).id == 1
    thread.join(LONG_TIMEOUT)


def test_a_transaction_is_retried_after_a_lock_error(open_store, busy, tmp_path):
    open_store()
    locked = open_store(wait=0.0)
    with closing(SqliteStore(tmp_path / "other.sqlite3")) as store:
        host = store.add_host(Host(0, 5, 0))
        attempts = []

        def work():
            store.record_outcomes(host.id, valid=1)
            attempts.append(1)
            if len(attempts) < 3:
                locked.add_host(Host(0, 6, 0))  # fails because the database is locked

        busy()
        store.atomically(work)
        assert len(attempts) == 3
        assert store.host(host.id).valid == 1


def test_a_full_disk_makes_the_store_unavailable_and_changes_nothing(open_store, connections):
    store = open_store()
    workunit = Workunit(0, "w", "k", "app", 1.0, 1.0)
    (pages,) = connections[-1].execute("PRAGMA page_count").fetchone()
    connections[-1].execute(f"PRAGMA max_page_count = {pages}")
    with pytest.raises(StoreUnavailable, match="full"):
        store.add_workunits([Workunit(0, f"w{n}", f"k{n}", "a" * 500, 1.0, 1.0) for n in range(99)])
    assert store.workunits_by_key([f"k{n}" for n in range(99)]) == {}
    connections[-1].execute("PRAGMA max_page_count = 100000")
    assert store.add_workunits([workunit])[0].id == 1


def test_thousands_of_names_can_be_looked_up_in_one_call(open_store):
    store = open_store()
    fill(store, 1500)
    names = [f"w{Reach.VOLUNTEERS:d}_{n}_0" for n in range(3000)]
    found = store.results_named(names)
    assert len(found) == 1500
    assert all(each.result.server_state is ServerState.UNSENT for each in found.values())


def test_threads_reuse_pooled_connections(open_store, connections):
    store = open_store()
    for _ in range(20):
        thread = threading.Thread(target=store.counts)
        thread.start()
        thread.join(LONG_TIMEOUT)
    assert len(connections) == 1


def test_a_closed_store_keeps_no_connection(open_store, connections):
    store = open_store()
    store.counts()
    store.close()
    with pytest.raises(sqlite3.ProgrammingError):
        connections[-1].execute("SELECT 1")
