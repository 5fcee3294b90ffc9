"""Tests for duplicate and concurrent scheduler requests."""

from __future__ import annotations

import threading
from collections.abc import Callable

from pymw_bridge.boinc.protocol.reply import SchedulerReply
from pymw_bridge.boinc.states import Outcome, ServerState
from tests.pymw_bridge.boinc.fake_client import success_report
from tests.pymw_bridge.boinc.sqlite_project import Client, SqliteProject


def test_concurrent_identical_requests_get_the_same_work(world: SqliteProject, ada: Client) -> None:
    world.submit(40, seconds_estimate=10.0)
    ada.call()
    request = ada.request(cpu_req_secs=30)
    replies = _run_concurrently([lambda: ada.send(request)] * 4)
    names = [{job.name for job in reply.results} for reply in replies]
    assert all(each == names[0] for each in names)
    assert len(world.all_in(ServerState.IN_PROGRESS)) == len(names[0]) == 3


def test_concurrent_identical_reports_count_once(world: SqliteProject, ada: Client) -> None:
    world.submit()
    (name,) = ada.fetch()
    request = ada.request(results=(success_report(name, exit_status=1),), other_results=())
    replies = _run_concurrently([lambda: ada.send(request)] * 4)
    assert [reply.acks for reply in replies] == [(name,)] * 4
    host = world.store.host(ada.hostid)
    assert host is not None
    assert host.errors == 1


def test_concurrent_first_requests_create_one_host(world: SqliteProject, ada: Client) -> None:
    world.submit(5)
    request = ada.request(cpu_req_secs=1)
    replies = _run_concurrently([lambda: ada.send(request)] * 4)
    assert len({reply.hostid for reply in replies}) == 1
    assert world.store.counts()["hosts"] == 1


def test_concurrent_hosts_never_get_the_same_result(world: SqliteProject) -> None:
    world.submit(40, seconds_estimate=10.0)
    clients = [world.volunteer(f"v{number}") for number in range(6)]
    replies = _run_concurrently([lambda c=c: c.send(c.request(cpu_req_secs=60)) for c in clients])
    names = [job.name for reply in replies for job in reply.results]
    assert len(names) == len(set(names)) == 36


def test_a_delayed_old_request_does_not_reopen_a_result(world: SqliteProject, ada: Client) -> None:
    world.submit()
    ada.call()
    old = ada.request()
    (name,) = ada.fetch()
    ada.compute(name)
    ada.send(old)
    assert world.result(name).outcome is Outcome.SUCCESS


def _run_concurrently(calls: list[Callable[[], SchedulerReply]]) -> list[SchedulerReply]:
    replies: list[SchedulerReply] = []
    start = threading.Barrier(len(calls))

    def run(call: Callable[[], SchedulerReply]) -> None:
        start.wait()
        replies.append(call())

    threads = [threading.Thread(target=run, args=(call,)) for call in calls]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert len(replies) == len(calls)
    return replies
