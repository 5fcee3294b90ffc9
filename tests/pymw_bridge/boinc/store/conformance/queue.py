"""Store conformance tests for the queue of unsent results: order, paging and eligibility."""

from __future__ import annotations

import pytest

from pymw_bridge.boinc.rows import Recipient, Result
from pymw_bridge.boinc.states import LOST_OUTCOMES, Outcome, Reach, ServerState
from tests.pymw_bridge.boinc.store.conformance.base import StoreTestBase


class QueueTests(StoreTestBase):
    @pytest.fixture
    def unsent(self, store):
        """Provide `unsent(trusted=..., limit=..., after=...)`, which returns queued
        result names.
        """

        def ask(*, trusted=False, limit=100, after=None):
            def work():
                return store.unsent(trusted=trusted, limit=limit, after=after)

            return [each.result.name for each in store.atomically(work)]

        return ask

    def test_the_highest_priority_comes_first_then_the_longest_waiting(self, world, unsent):
        low, high = world.workunit(priority=-3), world.workunit(priority=7)
        middle = world.workunit(priority=0)
        late = world.result(middle, created=2000.0)
        early = world.result(middle, created=1000.0)
        last = world.result(low, created=10.0)
        first = world.result(high, created=3000.0)
        twins = world.results(middle, 2, created=1500.0)
        expected = [first, early, *twins, late, last]
        assert unsent() == [result.name for result in expected]

    def test_only_unsent_results_are_in_the_queue(self, world, unsent):
        host = world.host()
        waiting = world.result()
        world.result(server_state=ServerState.INACTIVE)
        world.sent(host)
        world.over(host)
        world.result(server_state=ServerState.OVER, outcome=Outcome.DIDNT_NEED)
        assert unsent(trusted=True) == [waiting.name]

    def test_volunteers_get_nothing_that_is_for_trusted_hosts(self, world, unsent):
        open_to_all, closed = world.workunit(), world.workunit(reach=Reach.TRUSTED)
        ordinary = world.result(open_to_all, created=1.0)
        confirming = world.result(open_to_all, for_trusted=True, created=2.0)
        private = world.result(closed, created=3.0)
        assert unsent(trusted=False) == [ordinary.name]
        assert unsent(trusted=True) == [ordinary.name, confirming.name, private.name]

    def test_results_for_trusted_hosts_can_be_listed_separately(self, store, world):
        workunit, urgent = world.workunit(), world.workunit(priority=9)
        world.results(urgent, 3)
        late = world.result(workunit, for_trusted=True, created=9.0)
        early = world.result(workunit, for_trusted=True, created=5.0)
        world.sent(world.host(), workunit, for_trusted=True)
        first = world.result(urgent, for_trusted=True, created=8.0)
        names = [each.result.name for each in store.unsent_for_trusted(limit=9)]
        assert names == [first.name, early.name, late.name]
        assert [each.workunit.id for each in store.unsent_for_trusted(limit=1)] == [urgent.id]

    def test_the_limit_is_respected(self, world, unsent):
        names = [result.name for result in world.results(world.workunit(), 5)]
        assert unsent(limit=3) == names[:3]
        assert unsent(limit=0) == []

    @pytest.mark.parametrize("trusted", [False, True])
    def test_paging_returns_every_result_once(self, store, world, trusted):
        for priority in (0, 5, -5):
            workunit = world.workunit(priority=priority)
            for created in (100.25, 100.5, 100.25):
                world.results(workunit, 2, created=created)
        seen, after = [], None
        while page := store.atomically(
            lambda: store.unsent(trusted=trusted, limit=4, after=after)  # noqa: B023
        ):
            seen += page
            last = page[-1].result
            after = (last.priority, last.created, last.id)
        keys = [(-each.result.priority, each.result.created, each.result.id) for each in seen]
        assert len(keys) == 18
        assert keys == sorted(set(keys))

    def test_paging_continues_after_a_result_that_has_left_the_queue(self, world, unsent):
        first, second = world.results(world.workunit(), 2)
        first.server_state = ServerState.IN_PROGRESS
        assert world.save(first)
        assert unsent(after=(first.priority, first.created, first.id)) == [second.name]

    def test_queued_results_include_their_workunits_without_files(self, store, world):
        workunit = world.workunit(priority=3, excluded=(4, 5))
        result = world.result(workunit)
        (found,) = store.atomically(lambda: store.unsent(trusted=True, limit=5))
        workunit.files = ()
        assert (found.result, found.workunit) == (result, workunit)

    def test_a_result_that_was_sent_has_left_the_queue(self, world, unsent):
        host = world.host()
        one, other = world.results(world.workunit(), 2)
        one.server_state, one.host, one.owner = ServerState.IN_PROGRESS, host.id, host.owner
        assert world.save(one)
        assert unsent() == [other.name]

    def test_all_recipients_of_a_workunit_are_listed(self, store, world):
        ann, bob = world.host(), world.host()
        one, two, three = world.workunits(3)
        world.sent(ann, one)
        world.over(bob, one, outcome=Outcome.NO_REPLY)
        world.over(ann, two)
        world.result(two)
        world.result(three)
        takers = store.recipients([one.id, two.id, three.id])
        both = {Recipient(ann.owner, ann.id), Recipient(bob.owner, bob.id, 5000.0)}
        assert (len(takers[one.id]), set(takers[one.id])) == (2, both)
        assert takers[two.id] == [Recipient(ann.owner, ann.id)]
        assert not takers.get(three.id)
        assert not store.recipients([])

    @pytest.mark.parametrize("outcome", list(Outcome))
    def test_a_recipient_records_when_its_result_was_lost(self, store, world, outcome):
        """A result is lost at the time of its failure report, or at its deadline if there was no
        report.
        """
        ann, workunit = world.host(), world.workunit()
        world.over(ann, workunit, outcome=outcome, received=4000.0)
        world.over(ann, workunit, outcome=outcome)
        expected = [4000.0, 5000.0] if outcome in LOST_OUTCOMES else [0.0, 0.0]
        assert (
            sorted(taker.lost for taker in store.recipients([workunit.id])[workunit.id]) == expected
        )

    def test_the_server_is_listed_as_a_recipient_too(self, store, world):
        workunit, server = world.workunit(), store.server_host()
        world.sent(server, workunit)
        assert store.recipients([workunit.id]) == {workunit.id: [Recipient(0, server.id)]}

    def test_files_of_workunits_come_in_order(self, store, world):
        files = tuple(world.file(open_name=name) for name in ("task", "in_2", "in_1"))
        flags = (world.file(private=True), world.file(sticky=True, nbytes=2**40))
        one, two = world.workunit(files=files), world.workunit(files=flags)
        without = world.workunit(files=())
        found = store.input_files([one.id, two.id, without.id])
        assert found[one.id] == files
        assert found[two.id] == flags
        assert not found.get(without.id)
        assert not store.input_files([])

    def test_one_file_may_serve_many_workunits(self, store, world):
        shared = world.file(sticky=True)
        one, two = world.workunits(2, files=(shared, shared))
        found = store.input_files([one.id, two.id])
        assert found == {one.id: (shared, shared), two.id: (shared, shared)}

    def test_a_thousand_workunits_can_be_queued_in_bulk(self, store, world, unsent):
        made = world.workunits(1000)
        store.add_results(
            [
                Result(0, f"{workunit.name}_0", workunit.id, created=float(index))
                for index, workunit in enumerate(made)
            ]
        )
        assert len({workunit.id for workunit in made}) == 1000
        assert unsent(limit=2000) == [f"{workunit.name}_0" for workunit in made]
        assert store.counts()["unsent"] == 1000
