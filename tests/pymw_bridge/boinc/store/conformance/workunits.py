"""Store conformance tests for workunits: adding, saving, removing and finding those
with work due.
"""

from __future__ import annotations

from dataclasses import replace

import pytest

from pymw_bridge.boinc.rows import Workunit
from pymw_bridge.boinc.states import AssimilateState, ErrorMask, FileDeleteState, Outcome, Reach
from tests.pymw_bridge.boinc.store.conformance.base import ODD_TEXTS, StoreTestBase

NEVER = float(2**53)


class WorkunitTests(StoreTestBase):
    @pytest.fixture
    def due(self, store):
        """Provide `due(now=..., limit=...)`, which returns the IDs of the workunits
        that are due.
        """

        def ask(*, now, limit=100):
            found = store.atomically(lambda: store.due(now=now, limit=limit))
            return [workunit.id for workunit in found]

        return ask

    def test_every_field_of_a_workunit_is_stored(self, store, world):
        workunit = Workunit(
            0,
            name="app_whole",
            key="a key",
            app_name="app",
            created=1.5,
            transition_time=2.5,
            label="red : blue",
            batch="spring",
            priority=-7,
            reach=Reach.TRUSTED,
            excluded=(3, 1, 2),
            needs_trusted=True,
            min_quorum=2,
            target_nresults=3,
            max_error_results=4,
            max_total_results=5,
            max_success_results=6,
            delay_bound=7.5,
            seconds_estimate=8.5,
            seconds_bound=9.5,
            memory_bound=1e10,
            disk_bound=1e12,
            max_output=2**33,
            files=(world.file(), world.file(private=True, sticky=True)),
            need_validate=True,
            error_mask=ErrorMask.CANCELLED | ErrorMask.TOO_MANY_TOTAL,
            assimilate_state=AssimilateState.READY,
            file_delete_state=FileDeleteState.READY,
        )
        (stored,) = store.add_workunits([workunit])
        assert stored == replace(workunit, id=stored.id)
        assert store.workunit(stored.id) == stored

    @pytest.mark.parametrize("text", ODD_TEXTS)
    def test_unusual_text_in_workunits_survives_a_round_trip(self, store, world, text):
        workunit = world.workunit(label=text, batch=text, key=text)
        assert store.workunit(workunit.id) == workunit
        assert store.workunits_by_key([text])[text].id == workunit.id

    def test_new_workunits_are_returned_in_the_given_order(self, store, world):
        made = world.workunits(3)
        more = world.workunits(2)
        ids = [workunit.id for workunit in made + more]
        assert ids == sorted(set(ids))
        assert store.add_workunits([]) == []

    def test_an_unknown_workunit_id_returns_none(self, store, world):
        workunit = world.workunit()
        assert store.workunit(workunit.id + 1) is None
        assert store.atomically(lambda: store.lock_workunit(workunit.id + 1)) is None

    @pytest.mark.parametrize("taken", [{"name": "one"}, {"key": "k1"}], ids=["name", "key"])
    def test_a_duplicate_name_or_key_rejects_the_whole_batch(self, store, world, taken):
        world.workunit(name="one", key="k1")
        free = Workunit(0, "free", "free", "app", 1.0, 1.0, files=(world.file(),))
        clash = replace(free, **({"name": "two", "key": "k2"} | taken))
        with pytest.raises(ValueError, match=r"."):
            store.add_workunits([free, clash])
        assert store.workunits_by_key(["free", "k2"]) == {}
        assert store.public_file(free.files[0].name) is None

    def test_two_new_workunits_cannot_share_a_key(self, store, world):
        with pytest.raises(ValueError, match=r"."):
            world.workunits(2, key="same")
        assert store.workunits_by_key(["same"]) == {}

    def test_the_key_of_a_workunit_that_ended_in_errors_is_free_again(self, store, world):
        failed = world.workunit(key="k")
        failed.error_mask = ErrorMask.TOO_MANY_ERRORS
        store.save_workunits([failed])
        again = world.workunit(key="k")
        assert store.workunits_by_key(["k"])["k"].id == again.id

    def test_the_key_of_a_finished_workunit_stays_taken(self, store, world):
        host = world.host()
        workunit, _ = world.canonical(host, world.workunit(key="k"))
        with pytest.raises(ValueError, match=r"."):
            world.workunit(key="k")
        assert store.workunits_by_key(["k"])["k"].id == workunit.id

    def test_workunits_are_found_by_key_without_files(self, store, world):
        one, two = world.workunit(key="k1"), world.workunit(key="k2")
        found = store.workunits_by_key(["k1", "k3", *ODD_TEXTS])
        assert found == {"k1": replace(one, files=())}
        assert store.workunits_by_key({"k1", "k2"}).keys() == {"k1", "k2"}
        assert store.workunits_by_key([]) == {}
        assert two.files

    def test_a_workunit_is_locked_without_its_files(self, store, world):
        workunit = world.workunit()
        locked = store.atomically(lambda: store.lock_workunit(workunit.id))
        assert locked == replace(workunit, files=())

    def test_the_most_overdue_workunits_come_first(self, world, due):
        three, one, two = (world.workunit(transition_time=time) for time in (30.0, 10.0, 20.0))
        late = world.workunit(transition_time=40.0)
        world.workunit(transition_time=NEVER)
        assert due(now=30.0) == [one.id, two.id, three.id]
        assert due(now=30.0, limit=2) == [one.id, two.id]
        assert due(now=5.0) == []
        assert due(now=1e9) == [one.id, two.id, three.id, late.id]

    def test_due_workunits_come_without_files(self, store, world):
        workunit = world.workunit(transition_time=1.0)
        found = store.atomically(lambda: store.due(now=2.0, limit=5))
        assert found == [replace(workunit, files=())]

    def test_a_woken_workunit_is_due_at_once(self, store, world, due):
        one, two, early = (world.workunit(transition_time=time) for time in (NEVER, 900.0, 5.0))
        store.wake([one.id, early.id], now=50.0)
        assert due(now=50.0) == [early.id, one.id]
        store.wake([], now=50.0)
        assert due(now=50.0) == [early.id, one.id]
        assert due(now=900.0) == [early.id, one.id, two.id]

    def test_workunits_of_expired_results_are_woken(self, store, world, due):
        host = world.host()
        made = world.workunits(5, transition_time=NEVER)
        expired, twice, timely, reported, _idle = made
        world.sent(host, expired, deadline=100.0)
        world.sent(host, twice, deadline=100.0)
        world.sent(world.host(), twice, deadline=110.0)
        world.sent(host, timely, deadline=300.0)
        world.over(host, reported, deadline=100.0)
        assert store.wake_expired(now=50.0) == 0
        assert due(now=200.0) == []
        assert store.wake_expired(now=200.0) == 2
        assert due(now=200.0) == [expired.id, twice.id]

    def test_workunits_that_need_validation_come_with_files(self, store, world):
        waiting = world.workunits(3, need_validate=True)
        world.workunit()
        assert store.to_validate(limit=10) == waiting
        assert store.to_validate(limit=2) == waiting[:2]
        waiting[0].need_validate = False
        store.save_workunits(waiting)
        assert store.to_validate(limit=10) == waiting[1:]

    def test_workunits_ready_for_assimilation_are_found(self, store, world):
        ready = world.workunits(3, assimilate_state=AssimilateState.READY)
        world.workunit(assimilate_state=AssimilateState.DONE)
        world.workunit()
        assert store.to_assimilate(limit=10) == [replace(each, files=()) for each in ready]
        assert len(store.to_assimilate(limit=2)) == 2
        ready[0].assimilate_state = AssimilateState.DONE
        store.save_workunits([ready[0]])
        assert store.to_assimilate(limit=10) == [replace(each, files=()) for each in ready[1:]]

    def test_workunits_ready_for_file_deletion_include_their_files(self, store, world):
        ready = world.workunits(2, file_delete_state=FileDeleteState.READY)
        for state in (FileDeleteState.INIT, FileDeleteState.DONE, FileDeleteState.ERROR):
            world.workunit(file_delete_state=state)
        assert store.to_delete(limit=10) == ready
        assert store.to_delete(limit=1) == ready[:1]

    def test_purge_candidates_are_paged_by_id(self, store, world):
        done = {
            "assimilate_state": AssimilateState.DONE,
            "file_delete_state": FileDeleteState.DONE,
        }
        old = [each.id for each in world.workunits(4, created=50.0, **done)]
        world.workunit(created=100.0, **done)
        for state in set(AssimilateState) - {AssimilateState.DONE}:
            world.workunit(created=50.0, **(done | {"assimilate_state": state}))
        for state in set(FileDeleteState) - {FileDeleteState.DONE}:
            world.workunit(created=50.0, **(done | {"file_delete_state": state}))
        assert store.purge_candidates(created_before=100.0, after=0, limit=9) == old
        assert store.purge_candidates(created_before=100.0, after=old[0], limit=2) == old[1:3]
        assert store.purge_candidates(created_before=50.0, after=0, limit=9) == []

    def test_removing_a_workunit_removes_its_results_and_unshared_files(self, store, world):
        host, shared = world.host(), world.file()
        gone, stays = world.workunits(2, files=(shared,))
        own = world.workunit()
        results = [world.over(host, each) for each in (gone, own, stays)]
        store.record_outcomes(host.id, valid=1, credit=2.0)
        before = store.host(host.id)
        store.remove_workunits([gone.id, own.id, stays.id + 99])
        assert store.workunit(gone.id) is None
        assert store.results_named([result.name for result in results]).keys() == {results[2].name}
        assert store.results_of([gone.id, own.id]) == {}
        assert store.workunits_by_key([gone.key]) == {}
        assert store.public_file(own.files[0].name) is None
        assert store.workunit(stays.id) == stays
        assert store.public_file(shared.name) == shared
        assert (store.host(host.id), store.established([host.owner])) == (before, {host.owner})
        store.remove_workunits([])

    def test_the_key_of_a_removed_workunit_is_free_again(self, store, world):
        workunit, _ = world.canonical(world.host(), world.workunit(key="k"))
        store.remove_workunits([workunit.id])
        again = world.workunit(key="k")
        assert store.workunits_by_key(["k"])["k"].name == again.name

    def test_a_removal_that_fails_removes_nothing(self, store, world):
        workunit, result = world.canonical(world.host())

        def work():
            store.remove_workunits([workunit.id])
            raise RuntimeError

        with pytest.raises(RuntimeError):
            store.atomically(work)
        assert store.workunit(workunit.id) == workunit
        assert world.read(result) == result

    def test_saving_a_workunit_writes_its_mutable_fields(self, store, world):
        host = world.host()
        workunit = world.workunit()
        result = world.over(host, workunit, outcome=Outcome.SUCCESS)
        changed = replace(
            workunit,
            transition_time=77.5,
            needs_trusted=True,
            min_quorum=3,
            target_nresults=4,
            max_error_results=5,
            max_total_results=11,
            max_success_results=7,
            delay_bound=123456.5,
            need_validate=True,
            canonical=result.id,
            error_mask=ErrorMask.COULDNT_SEND | ErrorMask.NO_CANONICAL,
            assimilate_state=AssimilateState.DONE,
            file_delete_state=FileDeleteState.ERROR,
        )
        store.save_workunits([replace(changed, files=())])
        assert store.workunit(workunit.id) == changed

    def test_a_canonical_result_can_be_cleared(self, store, world):
        workunit, _ = world.canonical(world.host())
        workunit.canonical = 0
        store.save_workunits([workunit])
        assert store.workunit(workunit.id).canonical == 0

    def test_saving_one_workunit_does_not_change_the_others(self, store, world):
        one, other = world.workunits(2)
        store.save_workunits([replace(one, target_nresults=9)])
        assert store.workunit(other.id) == other
        store.save_workunits([])
        assert store.workunit(other.id) == other
