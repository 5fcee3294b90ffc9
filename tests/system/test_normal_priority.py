"""Tests that only the tests about priorities run anything at a low priority."""

import os

import pytest

from pacman_engine.check.background_call import BackgroundCall
from pymw_bridge import Master, get_interface
from tests.live_site import Site
from tests.pymw_bridge.master import jobs
from tests.subprocesses import descendants


def added_niceness():
    """Return how much a worker process and a thread add, if each is asked to add 3."""
    own = os.nice(0)
    with Master(get_interface("multicore", workers=1, nice=3)) as master:
        worker = master.submit(jobs.niceness).result()
    return worker - own, BackgroundCall(jobs.niceness, own + 3).result(60) - own


def test_workers_and_threads_keep_the_tests_priority():
    assert added_niceness() == (0, 0), "Run scripts/setup.sh check."


@pytest.mark.usefixtures("real_priorities")
def test_a_test_can_ask_for_the_real_priorities():
    assert added_niceness() == (min(3, 19 - os.nice(0)),) * 2


@pytest.mark.stack
def test_every_process_of_a_site_keeps_the_tests_priority(tmp_path):
    with Site(tmp_path) as site:
        processes = {site.process("master"), site.process("worker")}
        assert processes <= descendants(site.pid)
        assert {os.getpriority(os.PRIO_PROCESS, pid) for pid in processes} == {os.nice(0)}
