"""Tests for `next_rpc_delay`, the time after which a client must contact the scheduler again.

On its own, a client neither reports nor requests work while it is uploading. With short jobs, it is
uploading all the time.
"""

from __future__ import annotations

from dataclasses import replace

import pytest

from tests.pymw_bridge.boinc.fake_client import PC
from tests.pymw_bridge.boinc.sqlite_project import Client, SqliteProject


@pytest.fixture
def single(world: SqliteProject, ada: Client) -> Client:
    """A single-core host that attached an hour ago."""
    ada.host = replace(PC, p_ncpus=1)
    ada.call()
    world.now += 3600
    return ada


def test_the_next_rpc_is_due_when_half_of_the_work_is_done(
    world: SqliteProject, single: Client
) -> None:
    world.submit(20, seconds_estimate=5.0)
    reply = single.call(cpu_req_secs=1e5)
    assert len(reply.results) == 8
    assert reply.next_rpc_delay == 20.0


def test_after_a_report_the_delay_is_half_of_the_remaining_work(
    world: SqliteProject, single: Client
) -> None:
    world.submit(4, seconds_estimate=10.0)
    first, *_ = single.fetch()
    world.now += 10
    world.upload(first)
    assert single.report(first, elapsed=10.0).next_rpc_delay == 15.0


def test_an_idle_host_gets_the_configured_delay(world: SqliteProject, single: Client) -> None:
    world.configure(next_rpc_delay=600.0)
    assert single.call(cpu_req_secs=1e5).next_rpc_delay == 600.0
    world.submit()
    (only,) = single.fetch()
    world.upload(only)
    assert single.report(only).next_rpc_delay == 600.0


def test_a_host_that_makes_no_progress_gets_the_default_delay(
    world: SqliteProject, single: Client
) -> None:
    world.submit(8, seconds_estimate=1.0)
    assert single.call(cpu_req_secs=1e5).next_rpc_delay == 5.0
    assert single.call(cpu_req_secs=1e5).next_rpc_delay == 30.0


def test_long_jobs_do_not_increase_the_delay(world: SqliteProject, single: Client) -> None:
    world.submit(seconds_estimate=5000.0)
    assert single.call(cpu_req_secs=1e5).next_rpc_delay == 30.0


def test_a_new_host_that_is_still_compiling_gets_the_default_delay(
    world: SqliteProject, ada: Client
) -> None:
    world.submit()
    ada.fetch()
    world.now += 7
    assert ada.call().next_rpc_delay == 30.0
