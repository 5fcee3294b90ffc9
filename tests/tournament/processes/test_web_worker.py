"""Tests that slow clients hold up neither gunicorn's main loop nor its only thread."""

from __future__ import annotations

import os
import random
import socket
from contextlib import ExitStack, closing, contextmanager
from http.client import HTTPConnection, HTTPResponse

import pytest

from tests.live_site import free_port, is_listening
from tests.subprocesses import Program
from tests.timeouts import LONG_TIMEOUT
from tournament.core.cpu_affinity import core_count, least_used_core
from tournament.processes.management.commands.web import gunicorn_command
from tournament.processes.web_worker import STATIC_FILE_THREADS

pytestmark = pytest.mark.xdist_group("web_worker")

CONTENT = random.Random(1).randbytes(8_000_000)  # more than the kernel buffers
APPLICATION = """
import functools, os, pathlib, tempfile
from django.utils import timezone
from gunicorn import util
from gunicorn.workers import gthread
from tournament.core.cpu_affinity import core_count
from tournament.core.http.arrival_time import uncapped_arrival_time

# Any wait for a client now lasts until the test fails.
util.close_graceful = functools.partial(util.close_graceful, timeout=3600)
gthread.DEFAULT_WORKER_DATA_TIMEOUT = 3600
FILE = pathlib.Path(__file__).with_name("file")
CONTENT = FILE.read_bytes()

def application(environ, start_response):
    kind = environ["PATH_INFO"][1:]
    if kind == "static/note":
        kind = ""
    if kind == "count":
        start_response("200 OK", [])
        return [b"%d" % core_count()]
    if kind == "arrival":
        entered = timezone.now()
        start_response("200 OK", [])
        return [b"earlier" if uncapped_arrival_time() < entered else b"unknown"]
    if kind == "cores":
        start_response("200 OK", [])
        return [b"%d" % len(os.sched_getaffinity(0))]
    small = environ["wsgi.input"].read() or b"small"
    start_response("200 OK", [("Content-Length", str(len(CONTENT if kind else small)))])
    if kind == "file":
        return environ["wsgi.file_wrapper"](FILE.open("rb"))
    if kind == "temporary":
        file = tempfile.TemporaryFile()
        file.write(CONTENT)
        file.seek(0)
        return environ["wsgi.file_wrapper"](file)
    if kind == "chunks":
        return (CONTENT[at : at + 5000] for at in range(0, len(CONTENT), 5000))
    return [CONTENT if kind else small]
"""


@pytest.fixture(scope="module")
def port(tmp_path_factory):
    with serving(tmp_path_factory.mktemp("web_worker")) as port:
        yield port


@contextmanager
def serving(folder):
    port = free_port()
    (folder / "file").write_bytes(CONTENT)
    (folder / "sample.py").write_text(APPLICATION)
    command = gunicorn_command(f"127.0.0.1:{port}", processes=1, threads=1)
    command[command.index("tournament.wsgi:application")] = "sample"
    with Program([*command, "--pythonpath", str(folder)]) as server:
        server.await_true(lambda: is_listening(port))
        yield port


def connect(port):
    return socket.create_connection(("127.0.0.1", port), timeout=LONG_TIMEOUT)


def begin(client, path, headers=""):
    client.sendall(f"GET {path} HTTP/1.1\r\nHost: localhost\r\n{headers}\r\n".encode())
    response = HTTPResponse(client)
    response.begin()
    return closing(response)


def answer(port, method, path):
    with closing(HTTPConnection("127.0.0.1", port, timeout=LONG_TIMEOUT)) as connection:
        connection.request(method, path)
        return connection.getresponse().read()


def is_answered(port):
    return answer(port, "GET", "/") == b"small"


def test_the_server_starts_outside_the_checkout(tmp_path):
    port = free_port()
    command = gunicorn_command(f"127.0.0.1:{port}", processes=1, threads=1)
    command[command.index("tournament.wsgi:application")] = "wsgiref.simple_server:demo_app"
    with Program(["env", "-u", "PYTHONPATH", "-C", str(tmp_path), *command]) as server:
        server.await_true(lambda: is_listening(port))
        assert answer(port, "GET", "/")


@pytest.mark.parametrize("headers", ["", "Connection: close\r\n"])
@pytest.mark.parametrize("path", ["/file", "/bytes"])
def test_unread_responses_delay_nobody_and_arrive_whole(path, headers, port):
    with ExitStack() as stack:
        clients = [stack.enter_context(connect(port)) for _ in range(5)]
        responses = [stack.enter_context(begin(one, path, headers)) for one in clients]
        assert is_answered(port)
        assert [one.read() == CONTENT for one in responses] == [True] * 5


def test_a_client_that_does_not_close_its_connection_delays_nobody(port):
    with connect(port) as client, begin(client, "/", "Connection: close\r\n") as response:
        assert (response.read(), client.recv(1)) == (b"small", b"")
        assert is_answered(port)


def test_a_connection_that_is_opened_in_advance_delays_nobody(port):
    with connect(port) as client:
        assert is_answered(port)
        with begin(client, "/") as response:
            assert response.read() == b"small"


def test_one_connection_serves_every_kind_of_response_in_turn(port):
    with connect(port) as client:
        for path in ("/file", "/chunks", "/temporary", "/bytes", "/file"):
            with begin(client, path) as response:
                assert response.read() == CONTENT, path


@pytest.mark.parametrize("path", ["/file", "/bytes", "/chunks", "/temporary"])
def test_an_abandoned_download_leaves_the_server_working(path, port):
    with connect(port) as client, begin(client, path):
        pass
    assert is_answered(port)


def test_static_files_wait_neither_for_pages_nor_for_unfinished_requests(port):
    unfinished = ["Host: a\r\n", "Host: a\r\nContent-Length: 9\r\n\r\n"] * STATIC_FILE_THREADS
    with ExitStack() as stack:
        for headers in unfinished:
            client = stack.enter_context(connect(port))
            client.sendall(f"GET /static/note HTTP/1.1\r\n{headers}".encode())
        assert answer(port, "GET", "/static/note") == b"small"


def test_a_request_has_its_arrival_time_before_the_application_runs(port):
    assert answer(port, "POST", "/arrival") == b"earlier"


def test_pages_stay_on_one_core_and_posts_may_use_all(port):
    cores = [int(answer(port, method, "/cores")) for method in ("GET", "POST", "GET")]
    assert cores == [1, len(os.sched_getaffinity(0)), 1]


def test_a_process_on_one_core_still_counts_all_cores(port):
    assert int(answer(port, "GET", "/count")) == core_count()


def test_the_operator_can_let_pages_use_all_cores(tmp_path, monkeypatch):
    monkeypatch.setenv("WEB_PIN_CORES", "0")
    with serving(tmp_path) as port:
        assert int(answer(port, "GET", "/cores")) == len(os.sched_getaffinity(0))


def test_web_processes_get_different_cores(monkeypatch):
    monkeypatch.setattr(os, "sched_getaffinity", lambda pid: {2, 3, 5})
    used = []
    for _ in range(6):
        used.append(least_used_core(used))
    assert sorted(used[:3]) == sorted(used[3:]) == [2, 3, 5]


def test_a_client_that_waits_for_permission_can_send_its_body(port):
    with connect(port) as client:
        client.sendall(
            b"POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 4\r\nExpect: 100-continue\r\n\r\n"
        )
        assert client.recv(100).startswith(b"HTTP/1.1 100 ")
        client.sendall(b"body")
        with closing(HTTPResponse(client)) as response:
            response.begin()
            assert response.read() == b"body"
