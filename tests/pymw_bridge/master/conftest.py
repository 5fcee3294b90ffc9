"""Fixtures that create masters on every interface and check for leaked processes."""

from __future__ import annotations

import contextlib
import logging
import os
import time
from types import SimpleNamespace

import pytest

from pymw_bridge import Master, get_interface
from pymw_bridge.local.process_tree import descendants
from pymw_bridge.master import backlog
from tests.pymw_bridge.boinc.official.hosts import on_official_project
from tests.pymw_bridge.boinc.scripted_hosts import HostLoop, ScriptedProject
from tests.pymw_bridge.celery.in_process_worker import lab_machine, make_interface
from tests.pymw_bridge.master.manual_interface import ManualInterface

PLAIN = ["inline", "generic", "multicore", "simulator"]
VOLUNTEERS = ["boinc", "official", "celery"]
INTERFACES = [*PLAIN, "fallback", *VOLUNTEERS]
PROCESSES = ["generic", "multicore"]


@pytest.fixture(params=PLAIN)
def interface_name(request):
    """Parametrise a test over the interfaces that run locally without external services."""
    return request.param


@pytest.fixture(params=PROCESSES)
def process_interface(request):
    """Parametrise a test over the interfaces that run tasks in separate processes."""
    return request.param


@pytest.fixture(scope="module")
def a_lab_machine(tmp_path_factory):
    """Run one Celery worker per test module.

    The worker takes seconds to stop, so tests share it. It polls while it runs, so it does not
    outlive the module.
    """
    with lab_machine(tmp_path_factory.mktemp("lab"), workers=2) as executor:
        yield executor


@pytest.fixture
def interface_of(tmp_path, request):
    """Provide `interface_of(name, workers=1)`, which creates an interface and its dependencies.

    The `boinc` and `official` projects get scripted hosts, and `celery` gets a worker in a thread.
    `fallback` falls back to a process pool.
    """
    with contextlib.ExitStack() as stack:

        def make(name, *, workers=1):
            if name == "fallback":
                return get_interface(name, first="inline", second="multicore", workers=workers)
            if name == "official":
                return stack.enter_context(on_official_project(tmp_path))
            if name == "celery":
                request.getfixturevalue("a_lab_machine")
                return make_interface(tmp_path)
            if name != "boinc":
                return get_interface(name, workers=workers)
            project = ScriptedProject(tmp_path / "project")
            stack.callback(project.close)
            interface = get_interface(name, workers=workers, project=project.resources())
            hosts = [project.host(f"owner {number}") for number in range(workers)]
            stack.enter_context(HostLoop(hosts, interface.poll_now))
            return interface

        yield make


@pytest.fixture
def make_master():
    """Provide a factory for masters that are shut down after the test.

    For example, `make_master("multicore", workers=2, journal=path)`.
    """
    masters = []

    def make(interface="inline", *, workers=1, journal=None, matcher=None, **options):
        if isinstance(interface, str):
            interface = get_interface(interface, workers=workers, **options)
        masters.append(Master(interface, journal=journal, matcher=matcher))
        return masters[-1]

    yield make
    for master in masters:
        for task in master._registry.live:
            task.cancel()
        master.shutdown()


@pytest.fixture(autouse=True)
def _no_process_is_left_behind():
    before = set(descendants(os.getpid()))
    yield
    wait_until(lambda: set(descendants(os.getpid())) <= before)


@pytest.fixture(autouse=True)
def _logging_stays_as_it_was():
    logger = logging.getLogger("pymw_bridge")
    before = logger.level
    yield
    logger.setLevel(before)


@pytest.fixture
def eventually():
    return wait_until


def wait_until(condition, seconds=300):
    """Poll until `condition()` is true, and fail the test after `seconds`."""
    end = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < end, "it never came true"
        time.sleep(0.005)


@pytest.fixture
def time_passes(monkeypatch):
    """Provide `time_passes(master, seconds)`, which advances the clock for task deadlines."""
    clock = SimpleNamespace(ahead=0.0)
    later = SimpleNamespace(monotonic=lambda: time.monotonic() + clock.ahead)
    monkeypatch.setattr(backlog, "time", later)

    def pass_by(master, seconds):
        clock.ahead += seconds
        master._scheduler.wake()

    return pass_by


@pytest.fixture
def alive():
    """Provide `alive(pid)`, which returns True if the process exists and is not a zombie."""

    def check(pid):
        try:
            with open(f"/proc/{pid}/stat") as stat:
                return stat.read().rpartition(")")[2].split()[0] != "Z"
        except FileNotFoundError, ProcessLookupError:
            return False

    return check


@pytest.fixture
def gate():
    return ManualInterface()


@pytest.fixture
def gated(make_master, gate):
    return make_master(gate)
