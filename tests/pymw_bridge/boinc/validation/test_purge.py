"""Tests that finished workunits are purged after the retention period, and no others are."""

from __future__ import annotations

from dataclasses import replace
from itertools import product

import pytest

from pymw_bridge.boinc.sqlite import SqliteStore
from pymw_bridge.boinc.states import (
    AssimilateState,
    ErrorMask,
    FileDeleteState,
    ServerState,
)
from pymw_bridge.boinc.store import StoreUnavailable
from pymw_bridge.boinc.validation.purge import Purger, can_purge
from pymw_bridge.boinc.validation.transitioner import cancelled
from tests.pymw_bridge.boinc.validation.factories import NOW, SETTINGS, a_success, a_workunit
from tests.pymw_bridge.boinc.validation.running_project import FailingStore

DAY = 86_400.0
RETENTION = 3 * DAY
OLD, RECENT = NOW - RETENTION - 1, NOW - RETENTION
PURGING = replace(SETTINGS, purge_delay=RETENTION)
MASKS = (ErrorMask.NONE, *ErrorMask)
ENDED = {"assimilate_state": AssimilateState.DONE, "file_delete_state": FileDeleteState.DONE}
PURGEABLE_WORKUNIT = {**ENDED, "created": OLD}
PURGEABLE_RESULT = {
    "created": OLD,
    "deadline": OLD,
    "received": OLD,
    "file_delete_state": FileDeleteState.DONE,
}


def test_a_workunit_is_purged_only_when_completely_finished():
    may = [
        fields
        for fields in product(
            (0, 1), MASKS, AssimilateState, FileDeleteState, (False, True), (OLD, RECENT)
        )
        if can_purge(a_workunit_with(*fields), [a_success(1, **PURGEABLE_RESULT)], before=RECENT)
    ]
    done = (AssimilateState.DONE, FileDeleteState.DONE, False, OLD)
    ends = [(canonical, mask) for canonical in (0, 1) for mask in MASKS if canonical or mask]
    assert may == [(*end, *done) for end in ends]


def a_workunit_with(canonical, mask, assimilated, files, unread, created):
    return a_workunit(
        canonical=canonical,
        error_mask=mask,
        assimilate_state=assimilated,
        file_delete_state=files,
        need_validate=unread,
        created=created,
    )


def test_one_active_or_recent_result_prevents_the_purge():
    workunit = a_workunit(canonical=1, **PURGEABLE_WORKUNIT)
    times = list(product((OLD, RECENT), repeat=3))
    may = [
        (state, files, *when)
        for state, files, when in product(ServerState, FileDeleteState, times)
        if can_purge(
            workunit,
            [a_success(1, **PURGEABLE_RESULT), result_with(state, files, *when)],
            before=RECENT,
        )
    ]
    assert may == [(ServerState.OVER, FileDeleteState.DONE, OLD, OLD, OLD)]


def result_with(state, files, created, deadline, received):
    times = {"created": created, "deadline": deadline, "received": received}
    return a_success(2, server_state=state, file_delete_state=files, **times)


def test_a_workunit_without_results_is_purged_too():
    assert can_purge(
        a_workunit(error_mask=ErrorMask.CANCELLED, **PURGEABLE_WORKUNIT), [], before=RECENT
    )


@pytest.fixture
def lived(project):
    """A project with three finished workunits: one validated, one cancelled, one with a missed
    deadline.
    """
    running = project(settings=PURGING)
    ann, bob, vanished = running.host(1, valid=1), running.host(2), running.host(3)
    running.submit(3)
    running.step()
    running.take(vanished, limit=1)
    running.compute(ann)
    running.compute(bob)
    running.store.save_workunits([cancelled(running.workunit(3), now=running.now)])
    for _ in range(4):
        settle(running, 650.0)
        running.compute(ann)
        running.compute(bob)
    settle(running, SETTINGS.delete_delay)
    settle(running)
    assert {each.file_delete_state for each in running.all_workunits()} == {FileDeleteState.DONE}
    return running


def settle(running, seconds=0.0):
    running.step(seconds)
    running.step()
    running.assimilate()
    running.step()


def purge(running, purger=None):
    """Run a complete purge and return the names of the remaining workunits."""
    purger = purger or Purger(running.store, running.settings)
    while purger.step(running.now):
        pass
    return [each.name for each in stored_workunits(running)]


def stored_workunits(running):
    found = (running.store.workunit(number) for number in range(1, 20))
    return [each for each in found if each is not None]


def test_a_purge_keeps_host_statistics_and_credit(lived):
    owners = {1, 2, 3}
    before = lived.hosts(), lived.store.established(owners)
    assert any(host.credit for host in lived.hosts())
    assert any(host.missed for host in lived.hosts())
    lived.now += RETENTION + DAY
    assert purge(lived) == []
    assert (lived.hosts(), lived.store.established(owners)) == before
    assert lived.store.counts()["over"] == 0


def latest_time(running):
    """Return the latest deadline or report time of any result."""
    results = (result for each in stored_workunits(running) for result in running.results(each.id))
    return max(max(result.deadline, result.received) for result in results)


def test_nothing_is_purged_before_the_retention_period_ends(lived):
    names = [each.name for each in stored_workunits(lived)]
    latest = latest_time(lived)
    assert purge(lived) == names
    lived.now = latest + RETENTION
    assert purge(lived) != []
    lived.now += 1
    assert purge(lived) == []


def test_unfinished_workunits_are_never_purged(lived):
    (waiting,) = lived.submit()
    lived.step()
    (sent, *_) = lived.take(lived.host(9), limit=1)
    (contested,) = lived.submit()
    lived.now += 100 * DAY
    assert purge(lived) == [waiting.name, contested.name]
    assert sent.id in {result.id for result in lived.results(waiting.id)}


def test_a_project_that_keeps_everything_is_never_purged(lived):
    names = [each.name for each in stored_workunits(lived)]
    lived.settings = replace(PURGING, purge_delay=0.0)
    lived.now += 10_000 * DAY
    assert purge(lived) == names


def test_the_purge_runs_once_an_hour(lived):
    purger = Purger(lived.store, lived.settings)
    lived.now = latest_time(lived) + RETENTION
    left = purge(lived, purger)
    lived.now += 3599
    assert purge(lived, purger) == left != []
    lived.now += 1
    assert purge(lived, purger) == []


def test_workunits_are_purged_in_small_batches(project):
    running = project(settings=PURGING)
    running.submit(250, canonical=1, **ENDED)
    lived_on = running.submit(1)
    running.now += RETENTION + DAY
    purger, left = Purger(running.store, running.settings), []
    while purger.step(running.now):
        left.append(len(running.store.purge_candidates(created_before=1e12, after=0, limit=1000)))
    assert left == [150, 50]
    assert running.workunit(lived_on[0].id) is not None
    assert running.store.purge_candidates(created_before=1e12, after=0, limit=1000) == []


def test_workunits_that_must_be_kept_are_skipped(project):
    """A hundred old workunits that must be kept do not hide the purgeable ones behind them."""
    running = project(settings=PURGING)
    running.submit(100, canonical=1, need_validate=True, **ENDED)
    running.submit(3, canonical=1, **ENDED)
    running.now += RETENTION + DAY
    purge(running)
    assert len(running.store.purge_candidates(created_before=1e12, after=0, limit=1000)) == 100


def test_a_late_report_for_a_purged_workunit_changes_nothing(lived):
    (result, *_) = lived.results(1)
    lived.now += RETENTION + DAY
    purge(lived)
    was = {result.id: (int(result.server_state), int(result.outcome))}
    lived.store.wake([result.workunit], now=lived.now)
    assert lived.store.save_results([result], was=was) == set()
    assert not lived.step().transitioned


def rows_of(running):
    numbers = range(1, 20)
    return (
        [running.store.workunit(number) for number in numbers],
        running.store.results_of(numbers),
        running.store.input_files(numbers),
    )


class Killed(BaseException):
    """Simulates the process being killed."""


@pytest.mark.parametrize("error", [Killed(), StoreUnavailable("away")], ids=["killed", "away"])
def test_an_interrupted_purge_leaves_no_partial_workunits(lived, error):
    lived.now += RETENTION + DAY
    before = rows_of(lived)
    calls = 0
    for fatal in range(1, 100):
        failing = FailingStore(lived.store, fatal, error)
        try:
            Purger(failing, lived.settings).step(lived.now)
        except Killed, StoreUnavailable:
            calls += 1
        else:
            break
        lived.store.close()
        lived.store = SqliteStore(lived.folder / "project.sqlite3")
        assert rows_of(lived) == before
    assert calls > 4
    assert stored_workunits(lived) == []
    assert lived.store.results_of(range(1, 20)) == {}


def test_an_error_during_a_purge_does_not_stop_the_master(lived, caplog):
    lived.now += RETENTION + DAY
    purger = Purger(FailingStore(lived.store, 3, RuntimeError("odd")), lived.settings)
    assert not purger.step(lived.now)
    assert "could not delete" in caplog.text
    lived.now += 3600
    assert purge(lived, purger) == []
