"""What is done with is forgotten after a while, and nothing else ever is."""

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
from pymw_bridge.boinc.validation.purge import Purger, may_go
from pymw_bridge.boinc.validation.transitioner import cancelled
from tests.pymw_bridge.boinc.validation.factories import NOW, SETTINGS, a_success, a_workunit
from tests.pymw_bridge.boinc.validation.running_project import Failing

DAY = 86_400.0
KEEP = 3 * DAY
OLD, RECENT = NOW - KEEP - 1, NOW - KEEP
FORGETFUL = replace(SETTINGS, purge_delay=KEEP)
MASKS = (ErrorMask.NONE, *ErrorMask)
ENDED = {"assimilate_state": AssimilateState.DONE, "file_delete_state": FileDeleteState.DONE}
DONE_WITH = {**ENDED, "created": OLD}
FORGOTTEN = {
    "created": OLD,
    "deadline": OLD,
    "received": OLD,
    "file_delete_state": FileDeleteState.DONE,
}


def test_a_workunit_goes_only_when_it_is_over_in_every_respect():
    may = [
        fields
        for fields in product(
            (0, 1), MASKS, AssimilateState, FileDeleteState, (False, True), (OLD, RECENT)
        )
        if may_go(a_workunit_with(*fields), [a_success(1, **FORGOTTEN)], before=RECENT)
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


def test_one_result_that_somebody_may_still_speak_of_keeps_all():
    workunit = a_workunit(canonical=1, **DONE_WITH)
    times = list(product((OLD, RECENT), repeat=3))
    may = [
        (state, files, *when)
        for state, files, when in product(ServerState, FileDeleteState, times)
        if may_go(
            workunit, [a_success(1, **FORGOTTEN), result_with(state, files, *when)], before=RECENT
        )
    ]
    assert may == [(ServerState.OVER, FileDeleteState.DONE, OLD, OLD, OLD)]


def result_with(state, files, created, deadline, received):
    times = {"created": created, "deadline": deadline, "received": received}
    return a_success(2, server_state=state, file_delete_state=files, **times)


def test_a_workunit_that_nobody_computed_goes_too():
    assert may_go(a_workunit(error_mask=ErrorMask.CANCELLED, **DONE_WITH), [], before=RECENT)


@pytest.fixture
def lived(project):
    """A project in which three workunits have ended: agreed on, cancelled, and missed by one."""
    running = project(settings=FORGETFUL)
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
    """A whole round; the names of the workunits that are left."""
    purger = purger or Purger(running.store, running.settings)
    while purger.step(running.now):
        pass
    return [each.name for each in everything(running)]


def everything(running):
    found = (running.store.workunit(number) for number in range(1, 20))
    return [each for each in found if each is not None]


def test_a_purged_project_knows_whom_to_believe_and_what_they_earned(lived):
    owners = {1, 2, 3}
    before = lived.hosts(), lived.store.established(owners)
    assert any(host.credit for host in lived.hosts())
    assert any(host.missed for host in lived.hosts())
    lived.now += KEEP + DAY
    assert purge(lived) == []
    assert (lived.hosts(), lived.store.established(owners)) == before
    assert lived.store.counts()["over"] == 0


def latest_time(running):
    """Until when hosts had something to say."""
    results = (result for each in everything(running) for result in running.results(each.id))
    return max(max(result.deadline, result.received) for result in results)


def test_nothing_is_forgotten_before_its_time(lived):
    names = [each.name for each in everything(lived)]
    latest = latest_time(lived)
    assert purge(lived) == names
    lived.now = latest + KEEP
    assert purge(lived) != []
    lived.now += 1
    assert purge(lived) == []


def test_what_is_under_way_stays_however_old_it_is(lived):
    (waiting,) = lived.submit()
    lived.step()
    (sent, *_) = lived.take(lived.host(9), limit=1)
    (contested,) = lived.submit()
    lived.now += 100 * DAY
    assert purge(lived) == [waiting.name, contested.name]
    assert sent.id in {result.id for result in lived.results(waiting.id)}


def test_a_project_that_keeps_everything_is_never_purged(lived):
    names = [each.name for each in everything(lived)]
    lived.settings = replace(FORGETFUL, purge_delay=0.0)
    lived.now += 10_000 * DAY
    assert purge(lived) == names


def test_a_purge_comes_once_an_hour(lived):
    purger = Purger(lived.store, lived.settings)
    lived.now = latest_time(lived) + KEEP
    left = purge(lived, purger)
    lived.now += 3599
    assert purge(lived, purger) == left != []
    lived.now += 1
    assert purge(lived, purger) == []


def test_many_go_in_small_batches(project):
    running = project(settings=FORGETFUL)
    running.submit(250, canonical=1, **ENDED)
    lived_on = running.submit(1)
    running.now += KEEP + DAY
    purger, left = Purger(running.store, running.settings), []
    while purger.step(running.now):
        left.append(len(running.store.done_with(created_before=1e12, after=0, limit=1000)))
    assert left == [150, 50]
    assert running.workunit(lived_on[0].id) is not None
    assert running.store.done_with(created_before=1e12, after=0, limit=1000) == []


def test_what_stays_is_passed_over(project):
    """A hundred old workunits that must stay do not hide those behind them."""
    running = project(settings=FORGETFUL)
    running.submit(100, canonical=1, need_validate=True, **ENDED)
    running.submit(3, canonical=1, **ENDED)
    running.now += KEEP + DAY
    purge(running)
    assert len(running.store.done_with(created_before=1e12, after=0, limit=1000)) == 100


def test_a_late_report_of_what_is_forgotten_changes_nothing(lived):
    (result, *_) = lived.results(1)
    lived.now += KEEP + DAY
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
    """The process is gone."""


@pytest.mark.parametrize("error", [Killed(), StoreUnavailable("away")], ids=["killed", "away"])
def test_a_purge_that_breaks_anywhere_leaves_workunits_whole_or_gone(lived, error):
    lived.now += KEEP + DAY
    before = rows_of(lived)
    calls = 0
    for fatal in range(1, 100):
        failing = Failing(lived.store, fatal, error)
        try:
            Purger(failing, lived.settings).step(lived.now)
        except (Killed, StoreUnavailable):
            calls += 1
        else:
            break
        lived.store.close()
        lived.store = SqliteStore(lived.folder / "project.sqlite3")
        assert rows_of(lived) == before
    assert calls > 4
    assert everything(lived) == []
    assert lived.store.results_of(range(1, 20)) == {}


def test_trouble_with_a_purge_does_not_stop_the_master(lived, caplog):
    lived.now += KEEP + DAY
    purger = Purger(Failing(lived.store, 3, RuntimeError("odd")), lived.settings)
    assert not purger.step(lived.now)
    assert "could not delete" in caplog.text
    lived.now += 3600
    assert purge(lived, purger) == []
