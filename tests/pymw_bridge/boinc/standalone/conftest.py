"""Fixtures for a standalone BOINC project, served over HTTP on the loopback interface."""

from __future__ import annotations

import http.client
from contextlib import ExitStack, closing
from urllib.parse import urlsplit

import pytest

from pymw_bridge.boinc.standalone.http import ProjectServer
from pymw_bridge.boinc.standalone.project import Project
from pymw_bridge.boinc.standalone.routes import Router
from tests.live_site import free_port
from tests.pymw_bridge.boinc.standalone.http_client import (
    Volunteer,
    connected,
    publish,
    serving,
    submit,
)
from tests.subprocesses import WAIT_TIMEOUT


@pytest.fixture
def project(tmp_path):
    url = f"http://127.0.0.1:{free_port()}/boinc/"
    project = Project.create(tmp_path / "project", name="Tests & Co", master_url=url)
    yield project
    project.close()


@pytest.fixture
def server(project):
    """A running HTTP server for the project."""
    port = urlsplit(project.settings.master_url).port
    server = ProjectServer(("127.0.0.1", port), Router(project))
    with serving(server):
        yield server


@pytest.fixture
def raw(server):
    """Provide `raw(data)`, which opens a socket to the server, sends `data` and returns it."""
    with ExitStack() as stack:
        yield lambda data=b"": stack.enter_context(connected(server, data))


@pytest.fixture
def ask(server):
    """Provide `ask(method, path, body, **headers)`, which returns the response and its body.

    Each request uses a new connection. The path is relative to `/boinc/`.
    """

    def request(method, address, body=None, **headers):
        host, port = server.server_address[:2]
        with closing(http.client.HTTPConnection(host, port, timeout=WAIT_TIMEOUT)) as connection:
            named = {name.replace("_", "-"): value for name, value in headers.items()}
            connection.request(method, f"/boinc/{address}", body, named)
            response = connection.getresponse()
            return response, response.read()

    return request


@pytest.fixture
def volunteer(project, ask):
    _, key = project.store.add_device("ann")
    return Volunteer(ask, key)


@pytest.fixture
def sent(project, tmp_path, volunteer):
    """A scheduler reply that assigns one result to the volunteer."""
    publish(project, tmp_path)
    submit(project)
    reply = volunteer.fetch()
    assert len(reply.results) == 1
    return reply
