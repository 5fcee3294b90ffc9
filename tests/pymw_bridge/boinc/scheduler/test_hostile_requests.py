"""Tests that the scheduler returns a well-formed reply to any request body."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pymw_bridge.boinc.protocol.request import InProgress, SchedulerRequest
from pymw_bridge.boinc.scheduler import handle
from pymw_bridge.boinc.states import ServerState
from tests.pymw_bridge.boinc.fake_client import LINUX, PC, success_report
from tests.pymw_bridge.boinc.protocol.reply_reader import read_reply
from tests.pymw_bridge.boinc.protocol.request_writer import write_request
from tests.pymw_bridge.boinc.sqlite_project import SETTINGS, Client, SqliteProject
from tests.pymw_bridge.boinc.stub_stores import NoOutputs, UnavailableStore


@pytest.mark.parametrize(
    "body",
    [
        b"",
        b"\x00" * 1000,
        b"<scheduler_request>",
        b"<scheduler_request></scheduler_reply>",
        b"<?xml version='1.0'?><!DOCTYPE x [<!ENTITY a 'b'>]><x>&a;</x>",
        b"<scheduler_request>" + b"<a>" * 100_000 + b"</scheduler_request>",
        b"<scheduler_request>" + b"x" * 9_000_000 + b"</scheduler_request>",
    ],
    ids=["nothing", "zeros", "cut off", "wrong end", "entities", "deep", "huge"],
)
def test_a_malformed_request_gets_an_error_and_changes_nothing(
    world: SqliteProject, ada: Client, body: bytes
) -> None:
    reply = read_reply(ada.post(body))
    assert reply.request_delay == 60.0
    assert "could not read" in reply.messages[0].text
    assert world.store.counts()["hosts"] == 0


def test_a_truncated_request_is_never_partly_applied(world: SqliteProject, ada: Client) -> None:
    world.submit()
    (name,) = ada.fetch()
    world.upload(name)
    request = ada.request(results=(success_report(name),), other_results=())
    body = write_request(request)
    for end in range(0, len(body) - 25, 97):
        read_reply(ada.post(body[:end]))
    assert world.result(name).server_state is ServerState.IN_PROGRESS
    assert ada.send(request).acks == (name,)


@given(data=st.data())
def test_any_mutated_request_gets_a_reply(data: st.DataObject) -> None:
    body = bytearray(write_request(an_ordinary_request()))
    for _ in range(data.draw(st.integers(1, 8))):
        at = data.draw(st.integers(0, len(body) - 1))
        piece = data.draw(st.sampled_from([b"", b"<", b">", b"&#0;", b"\xff", b"</host_info>"]))
        body[at : at + data.draw(st.integers(0, 40))] = piece
    reply = handle(
        UnavailableStore(), SETTINGS, bytes(body), now=1e9, ip="127.0.0.1", outputs=NoOutputs()
    )
    assert read_reply(reply).project_name == "A project"


@pytest.mark.parametrize("name", ["../../etc/passwd", "a" * 255, "x<y>&z", "\u00fc"])
def test_invalid_result_names_are_still_acknowledged(ada: Client, name: str) -> None:
    ada.call()
    assert ada.call(results=(success_report(name, files=()),)).acks == (name,)


def test_a_name_too_long_for_a_reply_is_not_acknowledged(ada: Client) -> None:
    ada.call()
    request = ada.request(results=(success_report("too_long"), success_report("fine")))
    body = write_request(request).replace(
        b"<name>too_long</name>", b"<name>%s</name>" % (b"'" * 200)
    )
    assert read_reply(ada.post(body)).acks == ("fine",)


def test_the_number_of_reports_processed_per_request_is_limited(ada: Client) -> None:
    ada.call()
    names = tuple(f"flood_{number}" for number in range(2500))
    reply = ada.call(results=tuple(success_report(name, files=()) for name in names))
    assert reply.acks == names[:2000]


def an_ordinary_request() -> SchedulerRequest:
    return SchedulerRequest(
        "key",
        hostid=3,
        rpc_seqno=4,
        platforms=(LINUX,),
        host=PC,
        results=(success_report("a_0"), success_report("b_0")),
        other_results=("c_0",),
        in_progress=(InProgress("c_0", 3.0),),
        cpu_req_secs=100,
    )
