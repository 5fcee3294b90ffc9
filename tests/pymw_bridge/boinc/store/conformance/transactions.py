"""Store conformance tests for transactions: atomicity, nesting and locking."""

from __future__ import annotations

import threading
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import pytest

from pymw_bridge.boinc.states import ServerState
from tests.pymw_bridge.boinc.store.conformance.base import StoreTestBase
from tests.timeouts import LONG_TIMEOUT

GRACE = 0.2
"""Seconds that a test holds a lock, long enough for a second thread to proceed if
locking failed.
"""


class Abort(Exception):
    """Raised by the tests to abort a transaction."""


class TransactionTests(StoreTestBase):
    def test_a_transaction_returns_the_value_of_its_function(self, store):
        assert store.atomically(lambda: 42) == 42
        assert store.atomically(lambda: None) is None

    def test_a_transaction_sees_what_it_wrote(self, store, world):
        host = world.host()

        def work():
            store.record_outcomes(host.id, valid=1)
            return store.host(host.id).valid

        assert store.atomically(work) == 1

    def test_an_error_undoes_everything(self, store, world):
        host = world.host()
        (workunit,) = world.workunits(1)
        result = world.result(workunit)

        def work():
            store.record_outcomes(host.id, valid=1, credit=3.0)
            store.save_host(replace(host, domain_name="changed"))
            world.workunits(3, key="new")
            store.add_results([replace(result, id=0, name="another")])
            store.save_workunits([replace(workunit, target_nresults=8)])
            sent = replace(result, server_state=ServerState.IN_PROGRESS)
            store.save_results([sent], was={result.id: (result.server_state, result.outcome)})
            raise Abort

        with pytest.raises((Abort, ValueError)):
            store.atomically(work)
        assert store.host(host.id) == host
        assert store.workunit(workunit.id) == workunit
        assert store.workunits_by_key(["new"]) == {}
        assert store.results_of([workunit.id]) == {workunit.id: [result]}

    def test_a_transaction_within_another_is_a_part_of_it(self, store, world):
        host = world.host()

        def work():
            store.atomically(lambda: store.record_outcomes(host.id, valid=1))
            raise Abort

        with pytest.raises(Abort):
            store.atomically(work)
        assert store.host(host.id) == host

    def test_a_caught_inner_error_rolls_back_only_the_inner_transaction(self, store, world):
        host = world.host()

        def inner():
            store.record_outcomes(host.id, errors=1)
            raise Abort

        def outer():
            store.record_outcomes(host.id, valid=1)
            with pytest.raises(Abort):
                store.atomically(inner)
            store.record_outcomes(host.id, valid=1)

        store.atomically(outer)
        after = store.host(host.id)
        assert (after.valid, after.errors) == (2, 0)

    def test_a_transaction_continues_after_a_duplicate_key_error(self, store, world):
        world.workunit(key="k")
        host = world.host()

        def work():
            store.record_outcomes(host.id, valid=1)
            with pytest.raises(ValueError, match=r"."):
                world.workunit(key="k")
            store.record_outcomes(host.id, valid=1)

        store.atomically(work)
        assert store.host(host.id).valid == 2

    def test_a_failed_transaction_does_not_affect_the_next_one(self, store, world):
        host = world.host()

        def fail():
            store.record_outcomes(host.id, errors=1)
            raise Abort

        with pytest.raises(Abort):
            store.atomically(fail)
        store.atomically(lambda: store.record_outcomes(host.id, valid=1))
        after = store.host(host.id)
        assert (after.valid, after.errors) == (1, 0)


class StoreUnderThreads(StoreTestBase):
    """Conformance tests in which several threads run transactions concurrently.

    Subclasses may override `thread_ends`, which is called whenever a thread finishes using the
    store.
    """

    def thread_ends(self):
        """Release the current thread's database resources."""

    @pytest.fixture
    def threads(self):
        """Provide `threads(work)`, which runs `work` in a thread and returns a future."""
        with ThreadPoolExecutor(4) as pool:

            def run(work):
                try:
                    return work()
                finally:
                    self.thread_ends()

            yield lambda work: pool.submit(run, work)

    def assert_waits(self, store, threads, *, lock, write, read):
        """Call `lock` in two concurrent transactions, and return what the second one reads.

        If locking works, the second transaction waits for the first and sees the result of `write`.
        """
        locked, second_started, inside = (threading.Event() for _ in range(3))

        def first():
            lock()
            locked.set()
            assert second_started.wait(LONG_TIMEOUT)
            inside.wait(GRACE)
            write()

        def second():
            lock()
            inside.set()
            return read()

        def run_second():
            assert locked.wait(LONG_TIMEOUT)
            second_started.set()
            return store.atomically(second)

        done = [threads(lambda: store.atomically(first)), threads(run_second)]
        done[0].result(LONG_TIMEOUT)
        return done[1].result(LONG_TIMEOUT)

    def test_a_locked_host_is_waited_for(self, store, world, threads):
        host = world.host()
        seen = self.assert_waits(
            store,
            threads,
            lock=lambda: store.host(host.id, lock=True),
            write=lambda: store.save_host(replace(host, rpc_seqno=7)),
            read=lambda: store.host(host.id, lock=True).rpc_seqno,
        )
        assert seen == 7

    def test_a_locked_workunit_is_waited_for(self, store, world, threads):
        workunit = world.workunit()
        seen = self.assert_waits(
            store,
            threads,
            lock=lambda: store.lock_workunit(workunit.id),
            write=lambda: store.save_workunits([replace(workunit, target_nresults=7)]),
            read=lambda: store.lock_workunit(workunit.id).target_nresults,
        )
        assert seen == 7

    def test_a_reader_sees_no_uncommitted_changes(self, store, world, threads):
        host = world.host()
        written, looked = threading.Event(), threading.Event()

        def work():
            store.record_outcomes(host.id, valid=1)
            written.set()
            assert looked.wait(LONG_TIMEOUT)

        done = threads(lambda: store.atomically(work))
        assert written.wait(LONG_TIMEOUT)
        before = store.host(host.id).valid
        looked.set()
        done.result(LONG_TIMEOUT)
        assert (before, store.host(host.id).valid) == (0, 1)

    def test_concurrent_counter_updates_are_not_lost(self, store, world, threads):
        host = world.host()

        def count():
            for _ in range(10):
                store.atomically(lambda: store.record_outcomes(host.id, valid=1, credit=1.0))

        for done in [threads(count) for _ in range(4)]:
            done.result(LONG_TIMEOUT)
        after = store.host(host.id)
        assert (after.valid, after.consecutive_valid, after.credit) == (40, 40, 40.0)

    def test_two_concurrent_hosts_never_take_the_same_result(self, store, world, threads):
        workunit = world.workunit()
        world.results(workunit, 12)
        hosts = [world.host(), world.host()]
        start = threading.Barrier(2)

        def take(host):
            def one():
                store.host(host.id, lock=True)
                page = store.unsent(trusted=False, limit=1)
                for each in page:
                    each.result.server_state = ServerState.IN_PROGRESS
                    each.result.host, each.result.owner = host.id, host.owner
                    each.result.sent = 5.0
                was = {each.result.id: (ServerState.UNSENT, 0) for each in page}
                return store.save_results([each.result for each in page], was=was)

            start.wait(LONG_TIMEOUT)
            return [taken for _ in range(12) for taken in store.atomically(one)]

        shares = [threads(lambda host=host: take(host)) for host in hosts]
        taken = [number for share in shares for number in share.result(LONG_TIMEOUT)]
        assert len(taken) == len(set(taken)) == 12
        assert {each.host for each in store.results_of([workunit.id])[workunit.id]} <= {
            host.id for host in hosts
        }

    def test_the_server_host_is_created_only_once(self, store, threads):
        start = threading.Barrier(4)

        def ask():
            start.wait(LONG_TIMEOUT)
            return store.server_host().id

        asked = [threads(ask) for _ in range(4)]
        assert len({each.result(LONG_TIMEOUT) for each in asked}) == 1
