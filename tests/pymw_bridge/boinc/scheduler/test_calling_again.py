"""When a client is told to call again.

By itself it neither reports nor asks for work while it uploads, which it always does where jobs are
short.
"""

from __future__ import annotations

from dataclasses import replace

import pytest

from tests.pymw_bridge.boinc.fake_client import PC
from tests.pymw_bridge.boinc.sqlite_project import Client, World


@pytest.fixture
def single(world: World, ada: Client) -> Client:
    """A computer with one core that was attached an hour ago."""
    ada.host = replace(PC, p_ncpus=1)
    ada.call()
    world.now += 3600
    return ada


def test_a_host_is_to_call_when_half_of_its_work_is_done(world: World, single: Client) -> None:
    world.submit(20, seconds_estimate=5.0)
    reply = single.call(cpu_req_secs=1e5)
    assert len(reply.results) == 8
    assert reply.next_rpc_delay == 20.0


def test_a_host_that_reports_while_it_has_work_goes_on_like_that(
    world: World, single: Client
) -> None:
    world.submit(4, seconds_estimate=10.0)
    first, *_ = single.fetch()
    world.now += 10
    world.upload(first)
    assert single.report(first, elapsed=10.0).next_rpc_delay == 15.0


def test_a_host_without_work_asks_as_often_as_the_operator_wants(
    world: World, single: Client
) -> None:
    world.behaving(next_rpc_delay=600.0)
    assert single.call(cpu_req_secs=1e5).next_rpc_delay == 600.0
    world.submit()
    (only,) = single.fetch()
    world.upload(only)
    assert single.report(only).next_rpc_delay == 600.0


def test_a_host_that_does_not_get_on_is_not_to_call_more_often(
    world: World, single: Client
) -> None:
    world.submit(8, seconds_estimate=1.0)
    assert single.call(cpu_req_secs=1e5).next_rpc_delay == 5.0
    assert single.call(cpu_req_secs=1e5).next_rpc_delay == 30.0


def test_long_jobs_make_nobody_call_more_rarely(world: World, single: Client) -> None:
    world.submit(seconds_estimate=5000.0)
    assert single.call(cpu_req_secs=1e5).next_rpc_delay == 30.0


def test_a_new_host_that_compiles_does_not_fill_its_log_with_calls(
    world: World, ada: Client
) -> None:
    world.submit()
    ada.fetch()
    world.now += 7
    assert ada.call().next_rpc_delay == 30.0
