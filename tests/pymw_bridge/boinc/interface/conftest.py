"""Fixtures for testing `BoincInterface`: a project, a PyMW master and scripted hosts."""

from __future__ import annotations

import contextlib
import itertools
import time

import pytest

from pymw_bridge import Master
from pymw_bridge.interfaces.boinc import BoincInterface
from tests.pymw_bridge.boinc.scripted_hosts import HostLoop, ScriptedProject


@pytest.fixture
def make_project(tmp_path):
    """Factory for a `ScriptedProject`: `make_project(entries=..., clock=..., **settings)`."""
    numbers = itertools.count()
    with contextlib.ExitStack() as stack:

        def make(*, entries=(), clock=time.time, **settings):
            folder = tmp_path / f"project {next(numbers)}"
            project = ScriptedProject(folder, settings, clock=clock, entries=entries)
            stack.callback(project.close)
            return project

        yield make


@pytest.fixture
def project(make_project):
    return make_project()


@pytest.fixture
def make_master(project):
    """Factory for a `Master` on the project. At teardown, masters exit without waiting
    for tasks.
    """
    masters = []

    def make(of=None, **options):
        resources = (of or project).resources(**options.pop("resources", {}))
        masters.append(Master(BoincInterface(project=resources, **options)))
        return masters[-1]

    yield make
    for master in masters:
        master.leave()


@pytest.fixture
def running_hosts():
    """Provide `running_hosts(master, *hosts)`, which runs fake BOINC hosts in a background thread.

    The hosts stop when the test or the `with` block ends.
    """
    with contextlib.ExitStack() as stack:

        def gather(master, *hosts, **options):
            return stack.enter_context(
                HostLoop(hosts, master._adapter.interface.poll_now, **options)
            )

        yield gather


@pytest.fixture
def eventually():
    """Provide `eventually(condition)`, which returns True if the condition holds within 0.3 s.

    Use it to assert that something does not happen.
    """

    def soon(condition, seconds=0.3):
        end = time.monotonic() + seconds
        while not condition():
            if time.monotonic() > end:
                return False
            time.sleep(0.005)
        return True

    return soon


class Clock:
    """A fake clock, in seconds, that advances only when `tick` is called."""

    def __init__(self):
        self.now = 1_800_000_000.0

    def __call__(self):
        return self.now

    def tick(self, seconds=20.0):
        self.now += seconds


def wait_until(condition, seconds=300):
    """Poll until `condition()` is true. Fail the test after `seconds`."""
    end = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < end, "it never came true"
        time.sleep(0.005)
