"""Tests for the timeouts and the connection limit of the standalone project's HTTP server.

In the timeout tests, the bytes are sent before the server starts. Only data that a test
deliberately withholds can therefore time out.
"""

from __future__ import annotations

import select
from contextlib import ExitStack

import pytest

from pymw_bridge.boinc.rows import InputFile, Workunit
from pymw_bridge.boinc.standalone.http import ProjectServer, Timeouts
from pymw_bridge.boinc.standalone.routes import Router
from tests.pymw_bridge.boinc.fake_client import is_deferred
from tests.pymw_bridge.boinc.protocol.reply_reader import read_reply
from tests.pymw_bridge.boinc.protocol.upload_client import write_size_query
from tests.pymw_bridge.boinc.standalone.http_client import (
    OUTPUT,
    connected,
    read_until_closed,
    serving,
    upload_bytes,
    upload_path,
)

GET = b"GET /boinc/ HTTP/1.1\r\n\r\n"
GET_ONCE = b"GET /boinc/ HTTP/1.1\r\nConnection: close\r\n\r\n"
PARTIAL_POST = b"POST /boinc/scheduler HTTP/1.1\r\nContent-Length: 500\r\n\r\n<sched"


@pytest.fixture
def impatient(project):
    """Provide `impatient(data, **timeouts)`, which returns a connection to a new server.

    `data` is sent before the server starts.
    """
    with ExitStack() as stack:

        def connect(data, **patience):
            server = ProjectServer(("127.0.0.1", 0), Router(project), Timeouts(**patience))
            connection = stack.enter_context(connected(server, data))
            stack.enter_context(serving(server))
            return connection

        yield connect


def test_an_idle_connection_is_closed(impatient):
    assert read_until_closed(impatient(b"", idle=0.2)) == b""


def test_incomplete_headers_time_out(impatient):
    assert read_until_closed(impatient(b"GET /boinc/ HTTP/1.1\r\nHost: a", head=0.2)) == b""


def test_a_client_that_stops_sending_is_deferred(impatient):
    _, _, body = read_until_closed(impatient(PARTIAL_POST, piece=0.2)).partition(b"\r\n\r\n")
    assert is_deferred(read_reply(body))


def test_a_stalled_upload_keeps_the_bytes_received(volunteer, sent, impatient):
    (expected,) = sent.outputs
    address, whole = upload_path(expected), upload_bytes(expected)
    head = f"POST /boinc/{address} HTTP/1.1\r\nContent-Length: {len(whole)}\r\n\r\n".encode()
    assert b"<status>1</status>" in read_until_closed(impatient(head + whole[:-5000], piece=0.2))
    _, reply = volunteer.ask("POST", address, write_size_query(expected.name))
    assert f"<file_size>{len(OUTPUT) - 5000}</file_size>".encode() in reply


def test_connections_beyond_the_limit_are_queued(project):
    server = ProjectServer(("127.0.0.1", 0), Router(project), Timeouts(connections=2))
    with serving(server), ExitStack() as stack:
        first, second = (stack.enter_context(connected(server, GET)) for _ in range(2))
        assert first.recv(12) == second.recv(12) == b"HTTP/1.1 200"
        waiting = [stack.enter_context(connected(server, GET_ONCE)) for _ in range(3)]
        assert select.select(waiting, [], [], 0.3)[0] == []
        first.close()
        assert all(read_until_closed(each).startswith(b"HTTP/1.1 200 ") for each in waiting)


def test_the_server_stops_despite_queued_connections(project):
    server = ProjectServer(("127.0.0.1", 0), Router(project), Timeouts(connections=1))
    with ExitStack() as stack:
        with serving(server):
            served = stack.enter_context(connected(server, GET))
            assert served.recv(12) == b"HTTP/1.1 200"
            waiting = stack.enter_context(connected(server, GET))
        assert read_until_closed(waiting) == b""


def test_the_server_stops_although_connections_are_open(project):
    nbytes = 20_000_000
    (project.files / "large").write_bytes(bytes(nbytes))
    content = InputFile("large", "large", "0" * 64, "0" * 32, nbytes)
    project.store.add_workunits([Workunit(0, "w", "k", "pymw", 1.0, 1e12, files=(content,))])
    server = ProjectServer(("127.0.0.1", 0), Router(project), Timeouts(shutdown=0.2))
    endless = b"GET /boinc/download/large HTTP/1.1\r\n\r\n"
    with ExitStack() as stack:
        with serving(server):
            idle, _, reading = (
                stack.enter_context(connected(server, data))
                for data in (GET, PARTIAL_POST, endless)
            )
            # The second connection stops sending, and the third stops reading its reply.
            assert idle.recv(12) == reading.recv(12) == b"HTTP/1.1 200"
        assert len(read_until_closed(reading)) < nbytes
