"""A daemon that is killed, or loses its database, between any two calls of the store."""

from __future__ import annotations

from dataclasses import fields

import pytest

from pymw_bridge.boinc.sqlite import SqliteStore
from pymw_bridge.boinc.states import AssimilateState, ErrorMask
from pymw_bridge.boinc.store import StoreUnavailable
from pymw_bridge.boinc.validation.transitioner import cancelled
from tests.pymw_bridge.boinc.validation.factories import SETTINGS
from tests.pymw_bridge.boinc.validation.running_project import Failing, Running

ROUNDS = 6
A_ROUND = 650.0  # seconds; deadlines of 600 are missed by then


class Killed(BaseException):
    """The process is gone."""


def a_story(folder, fatal=0, error=None):
    """Honest hosts, a liar, one that vanishes, a cancelled workunit, and a daemon that breaks
    once. Returns how it ended, and how often the daemon called its store."""
    running = Running(folder)
    told = set()
    running.options["on_distrust"] = lambda host, why, work: told.add((host, why))
    store = Failing(running.store, fatal, error)
    running.daemon = running.a_daemon(store)
    taken = tell_it(running)
    end = [rows(all_of_it) for all_of_it in all_rows(running)]
    running.store.close()
    return (end, taken, told), store.calls


def tell_it(running):
    honest, second = running.host(1, valid=1), running.host(2)
    liar, vanishing = running.host(3, valid=1), running.host(4)
    server, taken = running.store.server_host(), []
    running.submit(3)
    for number in range(ROUNDS):
        stubborn_step(running)
        running.take(vanishing, limit=2)
        running.compute(server)
        running.compute(liar, lambda result: "lie")
        running.compute(honest)
        running.compute(second)
        if number == 1:
            running.store.save_workunits([cancelled(running.workunit(3), now=running.now)])
        taken += running.assimilate()
        running.now += A_ROUND
    running.now += SETTINGS.delete_delay
    stubborn_step(running)
    stubborn_step(running)
    return taken


def stubborn_step(running):
    """Steps until nothing is left for now, as the master's loop does."""
    for _ in range(20):
        try:
            progress = running.step()
        except StoreUnavailable:
            continue
        except Killed:
            running.store.close()
            running.store = SqliteStore(running.folder / "project.sqlite3")
            running.daemon = running.a_daemon(running.store)
            continue
        if not (progress.transitioned or progress.validated or progress.deleted):
            return
    raise AssertionError("it never comes to rest")


def all_rows(running):
    workunits = running.all_workunits()
    results = [r for each in workunits for r in running.results(each.id)]
    return workunits, results, running.hosts()


def rows(things):
    return [{field.name: getattr(thing, field.name) for field in fields(thing)} for thing in things]


@pytest.fixture(scope="module")
def undisturbed(tmp_path_factory):
    return a_story(tmp_path_factory.mktemp("undisturbed"))


def test_the_story_has_every_kind_of_end(undisturbed):
    ((workunits, results, hosts), taken, told), calls = undisturbed
    assert {each["assimilate_state"] for each in workunits} == {AssimilateState.DONE}
    masks = [each["error_mask"] for each in workunits]
    assert ErrorMask.CANCELLED in masks
    assert any(each["canonical"] for each in workunits)
    assert sorted(taken) == sorted(each["name"] for each in workunits)
    assert any(host["missed"] for host in hosts)
    assert any(host["distrusted"] for host in hosts)
    assert {host for host, _ in told} == {h["id"] for h in hosts if h["distrusted"]}
    assert len({(r["outcome"], r["validate_state"]) for r in results}) >= 4
    assert calls > 100


BREAKS = [
    *(pytest.param(part, Killed(), id=f"killed-{part}") for part in range(8)),
    *(pytest.param(part, StoreUnavailable("away"), id=f"away-{part}") for part in (2, 5)),
]


@pytest.mark.slow
@pytest.mark.parametrize(("part", "error"), BREAKS)
def test_a_daemon_that_breaks_anywhere_comes_to_the_same_end(tmp_path, undisturbed, part, error):
    end, calls = undisturbed
    for fatal in range(1 + part, calls + 1, 8):
        folder = tmp_path / str(fatal)
        folder.mkdir()
        found, _ = a_story(folder, fatal, error)
        assert found == end, f"broken at call {fatal}"
