"""Tests that a scheduler RPC makes a bounded number of store calls, whatever the workload."""

from __future__ import annotations

from dataclasses import replace

import pytest

from pymw_bridge.boinc.protocol.request import InProgress
from pymw_bridge.boinc.scheduler import handle
from tests.pymw_bridge.boinc.fake_client import success_report
from tests.pymw_bridge.boinc.protocol.reply_reader import read_reply
from tests.pymw_bridge.boinc.protocol.request_writer import write_request
from tests.pymw_bridge.boinc.sqlite_project import SETTINGS, Client, SqliteProject
from tests.pymw_bridge.boinc.stub_stores import CountingStore


@pytest.mark.parametrize(("running", "wanted"), [(2, 1), (10, 30), (60, 60)])
def test_an_rpc_makes_the_same_store_calls_at_any_workload(
    world: SqliteProject, ada: Client, running: int, wanted: int
) -> None:
    world.configure(most_per_request=100)
    ada.host = replace(ada.host, p_ncpus=64)
    world.submit(running, seconds_estimate=1.0)
    ada.call()
    world.store.record_outcomes(ada.hostid, valid=100)
    names = ada.fetch(seconds=running)
    reported, others = names[: running // 2], names[running // 2 :]
    for name in reported:
        world.upload(name)
    world.submit(wanted * 5, seconds_estimate=1.0)
    request = ada.request(
        results=tuple(success_report(name) for name in reported),
        other_results=tuple(others),
        in_progress=tuple(InProgress(name, 0.1) for name in others),
        cpu_req_secs=wanted,
    )
    counting = CountingStore(world.store)
    body = write_request(request)
    reply = handle(
        counting, world.settings, body, now=world.now + 9, ip=ada.ip, outputs=world.uploads
    )
    assert len(read_reply(reply).results) == wanted
    assert counting.calls == {
        "atomically": 1,
        "device": 2,
        "host": 1,
        "app_versions": 1,
        "results_named": 2,
        "assigned_to": 1,
        "wake": 1,
        "save_results": 2,
        "record_outcomes": 1,
        "unsent": 1,
        "recipients": 1,
        "input_files": 1,
        "save_host": 1,
    }


def test_an_unsuccessful_search_for_work_is_bounded_in_a_long_queue(
    world: SqliteProject, ada: Client
) -> None:
    ada.call()
    device = world.store.device(ada.key)
    assert device is not None
    costs = []
    for _ in range(3):
        world.submit(700, excluded=(device.owner,))
        counting = CountingStore(world.store)
        body = write_request(ada.request(cpu_req_secs=1))
        handle(counting, SETTINGS, body, now=world.now, ip=ada.ip, outputs=world.uploads)
        costs.append(counting.calls["unsent"])
    assert max(costs) <= 6


def test_a_host_that_is_full_does_not_search_the_queue(world: SqliteProject, ada: Client) -> None:
    world.submit(700, seconds_estimate=1000.0)
    ada.fetch()
    counting = CountingStore(world.store)
    body = write_request(ada.request(cpu_req_secs=1))
    handle(counting, SETTINGS, body, now=world.now, ip=ada.ip, outputs=world.uploads)
    assert counting.calls["unsent"] == 1
