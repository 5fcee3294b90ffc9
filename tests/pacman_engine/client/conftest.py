"""Fixtures for the tests of the API client and its commands."""

import io
import json
import socket
from contextlib import ExitStack
from types import SimpleNamespace

import pytest

from pacman_engine.client.token_format import PATTERN
from tests.pacman_engine.cli.cli_runner import run
from tests.pacman_engine.client.servers import serve


@pytest.fixture
def cli(capsys, monkeypatch):
    """Return a function that runs a command. Its result has `code`, `out`, `err` and `json`."""

    def call(*arguments, stdin=b""):
        if stdin is not None:
            monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(stdin)))
        capsys.readouterr()
        code = run(*map(str, arguments))
        out, err = capsys.readouterr()
        assert not PATTERN.search(out + err)
        assert "\x1b" not in out + err
        document = json.loads(out) if "--json" in arguments and out.startswith("{") else None
        error = document and document.get("error", {}).get("code")
        return SimpleNamespace(code=code, out=out, err=err, json=document, error=error)

    return call


@pytest.fixture
def start_server():
    with ExitStack() as stack:
        yield lambda *arguments: stack.enter_context(serve(*arguments))


@pytest.fixture
def closed_url():
    """Return the URL of a port that this test holds, and on which nothing listens."""
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        yield f"http://127.0.0.1:{unused.getsockname()[1]}"


@pytest.fixture
def gateway(site_url, start_server, settings, monkeypatch, bob, bobs_team):
    """Put a reverse proxy in front of the site, and give bob's token to the commands as CI does.

    To disturb requests, set `intercept` to a function that returns True if it has handled one.
    """
    from tests.tournament.web.api.clients import token_for

    def respond(exchange):
        if not server.intercept(exchange):
            exchange.reply(*exchange.ask(site_url))

    server = start_server(respond)
    server.intercept = lambda exchange: False
    settings.SITE_URL = server.url
    monkeypatch.setenv("PACMAN_SITE", server.url)
    monkeypatch.setenv("PACMAN_TOKEN", token_for(bob))
    return server
