"""Tests that the scheduler loses nothing when the database is down or changed concurrently."""

from __future__ import annotations

from typing import Any

import pytest

from pymw_bridge.boinc.scheduler import handle
from pymw_bridge.boinc.states import Outcome, ServerState
from tests.pymw_bridge.boinc.fake_client import is_deferred, success_report
from tests.pymw_bridge.boinc.protocol.reply_reader import read_reply
from tests.pymw_bridge.boinc.protocol.request_writer import write_request
from tests.pymw_bridge.boinc.sqlite_project import SETTINGS, Client, SqliteProject
from tests.pymw_bridge.boinc.stub_stores import NoOutputs, UnavailableStore


def test_an_unavailable_store_defers_the_client(ada: Client) -> None:
    body = write_request(ada.request())
    reply = read_reply(
        handle(UnavailableStore(), SETTINGS, body, now=1e9, ip="127.0.0.1", outputs=NoOutputs())
    )
    assert is_deferred(reply)


METHODS = (
    "save_results",
    "save_host",
    "input_files",
    "recipients",
    "wake",
    "record_outcomes",
    "assigned_to",
)


@pytest.mark.parametrize("method", METHODS)
def test_a_database_outage_during_an_rpc_loses_nothing(
    world: SqliteProject, ada: Client, method: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    world.submit(2)
    (name,) = ada.fetch(1)
    world.upload(name)
    request = ada.request(results=(success_report(name),), other_results=(), cpu_req_secs=100)
    with monkeypatch.context() as patch:
        patch.setattr(world.store, method, UnavailableStore().anything)
        reply = ada.send(request)
    assert is_deferred(reply)
    assert world.result(name).server_state is ServerState.IN_PROGRESS
    assert len(world.all_in(ServerState.UNSENT)) == 1
    again = ada.send(request)
    assert (again.acks, len(again.results)) == ((name,), 1)
    assert world.result(name).outcome is Outcome.SUCCESS


def test_a_report_that_was_not_stored_is_not_acknowledged(
    world: SqliteProject, ada: Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    world.submit()
    (name,) = ada.fetch()
    world.upload(name)
    with monkeypatch.context() as patch:  # as if the master had just timed it out
        patch.setattr(world.store, "save_results", lambda results, was: set())
        assert ada.report(name).acks == ()
    assert ada.report(name).acks == (name,)


def test_a_result_that_another_host_took_first_is_not_sent(
    world: SqliteProject, ada: Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    world.submit(2)
    save = world.store.save_results

    def only_the_first(results: list[Any], *, was: Any) -> set[int]:
        return save(results[:1], was=was)

    monkeypatch.setattr(world.store, "save_results", only_the_first)
    assert len(ada.fetch()) == 1
