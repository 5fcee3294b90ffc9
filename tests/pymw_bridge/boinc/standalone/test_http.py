"""Tests for the standalone project's HTTP server with malformed headers and unusual connections."""

from __future__ import annotations

import http.client
import logging
import socket
from contextlib import closing, suppress

import pytest

from tests.pymw_bridge.boinc.standalone.http_client import read_until_closed
from tests.subprocesses import WAIT_TIMEOUT


@pytest.mark.parametrize(
    ("headers", "status"),
    [
        (b"", b"411"),
        (b"Content-Length: -5\r\n", b"411"),
        (b"Content-Length: many\r\n", b"411"),
        (b"Content-Length: 99999999999999999999\r\n", b"411"),
        (b"Content-Length: " + b"9" * 5000 + b"\r\n", b"411"),
        (b"Content-Length: \xb2\r\n", b"411"),  # a non-ASCII digit
        (b"Content-Length: 0\r\nContent-Length: 43\r\n", b"411"),
        (b"Transfer-Encoding: chunked\r\n", b"411"),
        (b"Content-Length: 8000001\r\n", b"413"),
    ],
)
def test_a_request_without_a_usable_length_is_refused(raw, headers, status):
    connection = raw(b"POST /boinc/scheduler HTTP/1.1\r\n" + headers + b"\r\n")
    connection.shutdown(socket.SHUT_WR)
    assert read_until_closed(connection).startswith(b"HTTP/1.1 " + status)


def test_a_truncated_request_changes_nothing(project, raw):
    connection = raw(b"POST /boinc/scheduler HTTP/1.1\r\nContent-Length: 500\r\n\r\n<scheduler_")
    connection.shutdown(socket.SHUT_WR)
    assert b"is busy" in read_until_closed(connection)
    assert project.store.counts()["hosts"] == 0


@pytest.mark.parametrize(
    ("head", "status"),
    [
        (b"nonsense\r\n\r\n", b"400"),
        (b"GET /boinc/ HTTP/9.9\r\n\r\n", b"505"),
        (b"GET /" + b"a" * 70_000 + b" HTTP/1.1\r\n\r\n", b"414"),
        (b"GET /boinc/ HTTP/1.1\r\n" + b"X: y\r\n" * 200 + b"\r\n", b"431"),
        (b"GET /boinc/ HTTP/1.1\r\nX: " + b"y" * 70_000 + b"\r\n\r\n", b"431"),
    ],
    ids=["nonsense", "version", "long address", "many headers", "long header"],
)
def test_a_malformed_request_line_or_header_is_rejected(raw, head, status):
    connection = raw()
    with suppress(OSError):  # the server may close the connection before reading everything
        connection.sendall(head)
        connection.shutdown(socket.SHUT_WR)
    assert status in read_until_closed(connection)


def test_several_requests_may_share_a_connection(server):
    host, port = server.server_address[:2]
    with closing(http.client.HTTPConnection(host, port, timeout=WAIT_TIMEOUT)) as connection:
        for method, address, body in [
            ("GET", "", None),
            ("POST", "scheduler", b"<scheduler_request>\n</scheduler_request>\n"),
            ("GET", "get_project_config.php", None),
        ]:
            connection.request(method, f"/boinc/{address}", body)
            response = connection.getresponse()
            assert response.status == 200
            assert response.read()
            assert not response.will_close


def test_an_unread_body_is_not_parsed_as_a_second_request(raw):
    smuggled = b"GET /boinc/ HTTP/1.1\r\n\r\n"
    length = str(len(smuggled)).encode()
    connection = raw(b"GET /boinc/x HTTP/1.1\r\nContent-Length: " + length + b"\r\n\r\n" + smuggled)
    reply = read_until_closed(connection)
    assert reply.startswith(b"HTTP/1.1 404 ")
    assert reply.count(b"HTTP/1.1") == 1


def test_expect_100_continue_is_honoured(raw):
    body = b"<scheduler_request>\n</scheduler_request>\n"
    head = b"POST /boinc/scheduler HTTP/1.1\r\nExpect: 100-continue\r\nConnection: close\r\n"
    connection = raw(head + b"Content-Length: " + str(len(body)).encode() + b"\r\n\r\n")
    assert connection.recv(25).startswith(b"HTTP/1.1 100 ")
    connection.sendall(body)
    assert b"<scheduler_reply>" in read_until_closed(connection)


def test_nothing_secret_gets_into_the_log(project, volunteer, sent, raw, caplog):
    caplog.set_level(logging.DEBUG)
    volunteer.ask("GET", "lookup_account.php?email_addr=ann@example.org&passwd_hash=f00")
    volunteer.get(sent.files[-1].urls[0])
    volunteer.upload(sent.outputs[0])
    volunteer.report(sent.results[0].name)
    volunteer.ask("GET", "strange-address")
    read_until_closed(raw(b"nonsense-in-the-first-line\r\n\r\n"))
    lines = [record.getMessage() for record in caplog.records if "boinc" in record.name]
    assert "127.0.0.1 GET /lookup_account.php 200" in lines
    assert "127.0.0.1 POST /scheduler 200" in lines
    assert "127.0.0.1 POST /file_upload_handler 200" in lines
    secrets = (volunteer.request.authenticator, "email", "f00", "strange", "nonsense")
    tokens = sent.outputs[0].upload_urls[0].split("/")[-1], sent.results[0].name
    assert not [line for line in lines for word in (*secrets, *tokens) if word in line]
