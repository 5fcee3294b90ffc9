"""Tests for the server acting as a trusted host that verifies or replaces volunteers' results."""

from __future__ import annotations

import errno
import re
import threading

import pytest

from pymw_bridge import TaskError, WorkunitFailed
from pymw_bridge.boinc.rows import Result
from pymw_bridge.boinc.states import Outcome, ServerState, ValidateState
from pymw_bridge.boinc.store import StoreUnavailable
from pymw_bridge.boinc.task_documents import WorkunitDocument
from pymw_bridge.boinc.tasks import server_host
from pymw_bridge.boinc.tasks.server_host import ServerHost
from pymw_bridge.boinc.tasks.server_task import compute
from pymw_bridge.boinc.tasks.submission import Terms
from pymw_bridge.call import CallFactory
from pymw_bridge.interfaces import boinc
from pymw_bridge.interfaces.inline import InlineInterface
from pymw_bridge.task import Task
from tests.pymw_bridge.boinc.interface.conftest import Clock, wait_until
from tests.pymw_bridge.boinc.validation.running_project import FailingStore
from tests.pymw_bridge.master import jobs
from tests.timeouts import LONG_TIMEOUT

IDENTITY = "tests.pymw_bridge.master.jobs:identity"
ENTRIES = (
    IDENTITY,
    "tests.pymw_bridge.master.jobs:print_both",
    "tests.pymw_bridge.master.jobs:divide_by_zero",
)
ENTRIES += ("tests.pymw_bridge.master.jobs:read_files", "tests.pymw_bridge.master.jobs:hang")
ENTRIES += ("tests.pymw_bridge.master.jobs:half_way",)

NOW = 1_800_000_000.0


@pytest.fixture
def open_project(make_project):
    """A project that trusts no host and re-runs every workunit on the server."""
    return make_project(entries=ENTRIES, believe_all=False, quorum=2, replay_share=1.0)


def results_of(project, key):
    number = project.store.workunits_by_key([key])[key].id
    return project.store.results_of([number]).get(number, [])


def test_the_server_confirms_a_result_that_volunteers_agree_on(
    open_project, make_master, running_hosts
):
    master = make_master(open_project)
    running_hosts(master, open_project.host("ann"), open_project.host("bob"))
    task = master.submit_task(IDENTITY, (7,), key="k")
    assert task.result(timeout=LONG_TIMEOUT) == 7
    results = results_of(open_project, "k")
    assert len({result.owner for result in results}) == 3
    assert [result.owner for result in results if result.for_trusted] == [0]
    wait_until(
        lambda: all(
            result.validate_state is ValidateState.VALID for result in results_of(open_project, "k")
        )
    )


def test_a_wrong_result_is_detected_and_its_host_is_distrusted(
    open_project, make_master, running_hosts
):
    caught = []

    def on_distrust(host, reason, workunits):
        caught.append((host, reason))

    master = make_master(open_project, resources={"on_distrust": on_distrust})
    liar = open_project.host("eve", lies=1.0)
    running_hosts(master, liar, open_project.host("ann"))
    task = master.submit_task(IDENTITY, (7,), key="k")
    assert task.result(timeout=LONG_TIMEOUT) == 7
    wait_until(lambda: caught)
    assert caught[0][0] == liar.hostid
    assert open_project.store.host(liar.hostid).distrusted


def test_the_server_takes_only_results_reserved_for_trusted_hosts(open_project, make_master):
    master = make_master(open_project)
    master.submit_task(IDENTITY, (7,), key="k")
    wait_until(lambda: open_project.store.counts()["unsent"] == 2)
    assert master.status()["interface"]["server"] == {"computing": 0, "at_once": 1}


def test_a_task_on_the_server_can_read_data_files_and_print(
    make_project, make_master, running_hosts, tmp_path
):
    project = make_project(entries=ENTRIES, believe_all=False, quorum=1, replay_share=1.0)
    path = tmp_path / "data.txt"
    path.write_text("content")
    master = make_master(project)
    running_hosts(master, project.host("ann"))
    reading = master.submit_task(ENTRIES[3], ("data.txt",), data_files=[path])
    printing = master.submit_task(ENTRIES[1])
    assert reading.result(timeout=LONG_TIMEOUT) == ["content"]
    printing.result(timeout=LONG_TIMEOUT)
    assert (printing.stdout, printing.stderr) == ("stdout test", "stderr test")


def test_the_server_loses_no_result_to_a_full_disk(
    open_project, make_master, running_hosts, monkeypatch
):
    write, left = (
        server_host.write_atomically,
        iter([OSError(errno.ENOSPC, "No space left on device")]),
    )

    def write_later(path, data):
        for error in left:
            raise error
        write(path, data)

    monkeypatch.setattr(server_host, "write_atomically", write_later)
    monkeypatch.setattr(boinc, "_RETRY_DELAY", 0.01)
    master = make_master(open_project)
    running_hosts(master, open_project.host("ann"), open_project.host("bob"))
    assert master.submit_task(IDENTITY, (7,), key="k").result(timeout=LONG_TIMEOUT) == 7
    assert master.status()["interface"]["server"]["computing"] == 0


@pytest.mark.parametrize(
    ("patience", "kind", "words"),
    [(None, WorkunitFailed, "too many hosts failed"), (600.0, TaskError, "^division by zero$")],
    ids=["", "that computes what hosts leave"],
)
def test_a_task_fails_if_the_server_cannot_compute_it(
    open_project, make_master, running_hosts, patience, kind, words
):
    """The hosts agree, but the server's own attempts fail, so the task fails."""
    master = make_master(open_project, patience=patience)
    running_hosts(master, open_project.host("ann"), open_project.host("bob"))
    task = master.submit_task(ENTRIES[2], key="k")
    with pytest.raises(kind) as caught:
        task.result(timeout=LONG_TIMEOUT)
    assert re.search(words, caught.value.message)
    failed = [result for result in results_of(open_project, "k") if result.owner == 0]
    assert {result.outcome for result in failed} == {Outcome.CLIENT_ERROR}
    assert all("division by zero" in result.stderr for result in failed)


def test_a_result_left_in_progress_by_a_previous_server_is_restarted(
    open_project, make_master, running_hosts
):
    master = make_master(open_project)
    hosts = [open_project.host("ann"), open_project.host("bob")]
    with running_hosts(master, *hosts):
        master.submit_task(IDENTITY, (7,), key="k")
        wait_until(lambda: any(r.for_trusted for r in results_of_or_empty(open_project, "k")))
        master.leave()
    (left,) = [r for r in results_of(open_project, "k") if r.for_trusted]
    if left.server_state is ServerState.UNSENT:
        assign_to_server(open_project, left)
    again = make_master(open_project)
    assert again.submit_task(IDENTITY, (7,), key="k").result(timeout=LONG_TIMEOUT) == 7


def results_of_or_empty(project, key):
    known = project.store.workunits_by_key([key])
    return results_of(project, key) if known else []


def assign_to_server(project, result):
    """Mark the result as in progress on the server, as if the server had then been killed."""
    was = {result.id: (int(result.server_state), int(result.outcome))}
    result.server_state, result.host = ServerState.IN_PROGRESS, project.store.server_host().id
    result.deadline = 4e9
    assert project.store.save_results([result], was=was)


@pytest.fixture
def alone(make_project, tmp_path):
    """Factory for `(project, resources)`, where three queued BOINC results are reserved for the
    server.
    """

    def make():
        project = make_project(entries=ENTRIES, believe_all=False)
        resources = project.resources()
        submitter = resources.submitter()
        call = CallFactory(tmp_path).make(IDENTITY, (7,), {})
        options = {"priority": 0, "timeout": None, "retries": 0, "order": 1}
        for number in range(3):
            task = Task(None, call, name="a task", key=f"k{number}", **options)
            (workunit,) = project.store.add_workunits([submitter.workunit(task, Terms(), NOW)])
            result = Result(0, f"{workunit.name}_0", workunit.id, NOW, for_trusted=True)
            project.store.add_results([result])
        return project, resources

    return make


def compute_all(project, resources, fatal):
    """Let the server compute the project's three results, and return the number of store calls
    made.

    The store call with the number `fatal` raises `StoreUnavailable`.
    """
    store, news = FailingStore(project.store, fatal, StoreUnavailable("away")), threading.Event()
    host = ServerHost(
        store,
        interface=InlineInterface,
        max_running=2,
        locate=resources.locate,
        output=resources.output,
        on_work=news.set,
    )
    while project.store.counts()["over"] < 3:
        news.clear()
        try:
            busy = host.step(NOW)
        except StoreUnavailable:
            busy = True
        assert busy or news.wait(LONG_TIMEOUT), f"it stands still after call {fatal}"
    host.close()
    resources.close()
    return store.calls


def test_a_disk_that_is_away_fails_no_result(alone):
    project, resources = alone()
    errors = [OSError(errno.ENODEV, "No such device")] * 5

    def locate(file):
        if errors:
            raise errors.pop()
        return resources.locate(file)

    options = {"interface": InlineInterface, "max_running": 2, "output": resources.output}
    host = ServerHost(project.store, locate=locate, on_work=lambda: None, **options)
    while errors:
        with pytest.raises(OSError, match="No such device"):
            host.step(NOW)
    wait_until(lambda: not host.step(NOW) and project.store.counts()["over"] == 3)
    host.close()
    resources.close()
    outcomes = [
        result.outcome for number in range(3) for result in results_of(project, f"k{number}")
    ]
    assert outcomes == [Outcome.SUCCESS] * 3


def test_the_server_loses_no_result_to_a_store_outage_at_any_call(alone):
    calls = compute_all(*alone(), 0)
    for fatal in range(1, calls + 1):
        compute_all(*alone(), fatal)


def test_the_server_computes_a_workunit_that_no_host_takes_in_time(
    make_project, make_master, eventually, tmp_path
):
    clock = Clock()
    project = make_project(clock=clock, entries=ENTRIES, believe_all=False, quorum=2)
    master = make_master(project, clock=clock, patience=600.0)
    task = master.submit_task(ENTRIES[5], (str(tmp_path / "flag"),), key="k")
    wait_until(lambda: project.store.counts()["unsent"] == 2)
    clock.tick(599)
    assert not eventually(lambda: task.running())
    clock.tick(2)
    wait_until(lambda: task.progress == 0.5)
    assert project.store.counts()["unsent"] == 2  # still available to volunteers
    (tmp_path / "flag").touch()
    assert task.result(timeout=LONG_TIMEOUT) == "done"
    (valid,) = [r for r in results_of(project, "k") if r.validate_state is ValidateState.VALID]
    assert (valid.owner, valid.for_trusted) == (0, True)


def test_a_task_that_no_host_may_compute_runs_without_a_workunit(project, make_master):
    master = make_master(project, patience=600.0, terms=lambda tasks: [None] * len(tasks))
    hanging = master.submit_task(jobs.hang, key="hanging")
    wait_until(lambda: hanging.progress == 0.5)
    assert hanging.cancel()
    assert master.submit_task(jobs.identity, (7,), key="k").result(timeout=LONG_TIMEOUT) == 7
    assert project.store.workunits_by_key(["hanging", "k"]) == {}


def test_a_non_json_value_raises_on_the_server():
    document = WorkunitDocument("builtins:divmod", args=[7, 2])
    with pytest.raises(TypeError, match=r"JSON .* type tuple"):
        compute(document.dump(), "", progress=lambda share: None)


def test_the_server_stops_computing_with_its_master(open_project, make_master, running_hosts):
    master = make_master(open_project)
    hosts = [
        open_project.host("ann", stands_in=jobs.null),
        open_project.host("bob", stands_in=jobs.null),
    ]
    running_hosts(master, *hosts)
    master.submit_task(ENTRIES[4], key="k")
    wait_until(lambda: master.status()["interface"]["server"]["computing"])
    master.leave()
    (left,) = [r for r in results_of(open_project, "k") if r.for_trusted]
    assert left.server_state is ServerState.UNSENT


def test_a_workunit_does_not_wait_for_a_clock_that_was_set_back(make_project, make_master):
    clock = Clock()
    project = make_project(clock=clock, entries=ENTRIES, believe_all=False, quorum=2)
    master = make_master(project, clock=clock, patience=600.0)
    task = master.submit_task(jobs.identity, (7,), key="k")
    wait_until(lambda: project.store.counts()["unsent"] == 2)
    clock.tick(-86_400)
    assert task.result(timeout=LONG_TIMEOUT) == 7
