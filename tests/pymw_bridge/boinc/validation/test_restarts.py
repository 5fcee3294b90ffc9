"""Tests that the daemon recovers from being killed, or losing its database, at any store call."""

from __future__ import annotations

from dataclasses import fields

import pytest

from pymw_bridge.boinc.sqlite import SqliteStore
from pymw_bridge.boinc.states import AssimilateState, ErrorMask
from pymw_bridge.boinc.store import StoreUnavailable
from pymw_bridge.boinc.validation.transitioner import cancelled
from tests.pymw_bridge.boinc.validation.factories import SETTINGS
from tests.pymw_bridge.boinc.validation.running_project import FailingStore, RunningProject

ROUNDS = 6
ROUND_SECONDS = 650.0  # seconds; long enough to miss a 600 s deadline


class Killed(BaseException):
    """Simulates the process being killed."""


def run_scenario(folder, fatal=0, error=None):
    """Run a scenario in which the daemon's store call number `fatal` raises `error`.

    The scenario has honest hosts, a lying host, a disappearing host and a cancelled workunit.
    Return `((final rows, assimilated names, distrust notifications), number of store calls)`.
    """
    running = RunningProject(folder)
    notifications = set()
    running.options["on_distrust"] = lambda host, why, work: notifications.add((host, why))
    store = FailingStore(running.store, fatal, error)
    running.daemon = running.a_daemon(store)
    taken = play_rounds(running)
    end = [rows(table) for table in all_rows(running)]
    running.store.close()
    return (end, taken, notifications), store.calls


def play_rounds(running):
    honest, second = running.host(1, valid=1), running.host(2)
    liar, vanishing = running.host(3, valid=1), running.host(4)
    server, taken = running.store.server_host(), []
    running.submit(3)
    for number in range(ROUNDS):
        step_until_idle(running)
        running.take(vanishing, limit=2)
        running.compute(server)
        running.compute(liar, lambda result: "lie")
        running.compute(honest)
        running.compute(second)
        if number == 1:
            running.store.save_workunits([cancelled(running.workunit(3), now=running.now)])
        taken += running.assimilate()
        running.now += ROUND_SECONDS
    running.now += SETTINGS.delete_delay
    step_until_idle(running)
    step_until_idle(running)
    return taken


def step_until_idle(running):
    """Step the daemon until it is idle, as the master's loop does, and restart it if it
    is killed.
    """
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
    return run_scenario(tmp_path_factory.mktemp("undisturbed"))


def test_the_scenario_covers_every_kind_of_outcome(undisturbed):
    ((workunits, results, hosts), taken, notifications), calls = undisturbed
    assert {each["assimilate_state"] for each in workunits} == {AssimilateState.DONE}
    masks = [each["error_mask"] for each in workunits]
    assert ErrorMask.CANCELLED in masks
    assert any(each["canonical"] for each in workunits)
    assert sorted(taken) == sorted(each["name"] for each in workunits)
    assert any(host["missed"] for host in hosts)
    assert any(host["distrusted"] for host in hosts)
    assert {host for host, _ in notifications} == {h["id"] for h in hosts if h["distrusted"]}
    assert len({(r["outcome"], r["validate_state"]) for r in results}) >= 4
    assert calls > 100


FAILURES = [
    *(pytest.param(part, Killed(), id=f"killed-{part}") for part in range(8)),
    *(pytest.param(part, StoreUnavailable("away"), id=f"away-{part}") for part in (2, 5)),
]


@pytest.mark.parametrize(("part", "error"), FAILURES)
def test_a_daemon_interrupted_at_any_call_reaches_the_same_final_state(
    tmp_path, undisturbed, part, error
):
    end, calls = undisturbed
    for fatal in range(1 + part, calls + 1, 8):
        folder = tmp_path / str(fatal)
        folder.mkdir()
        found, _ = run_scenario(folder, fatal, error)
        assert found == end, f"broken at call {fatal}"
