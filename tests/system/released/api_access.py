"""Checks of a release's API tokens and responses, and of the login that its client saved."""

from __future__ import annotations

import io
import json
import os
import socket
import threading
from collections.abc import Iterator
from contextlib import contextmanager, redirect_stdout
from pathlib import Path
from typing import Any
from unittest import mock
from wsgiref.simple_server import WSGIRequestHandler, make_server

from django.apps import apps
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.handlers.wsgi import WSGIHandler
from django.test import Client

from pacman_engine import cli
from tests.system.released.comparison import HOST, applies_today, difference
from tests.system.released.private_reasons import as_text, for_outsiders, lost_reasons


def api_responses(expected: dict[str, Any], key: str = "api") -> Iterator[str]:
    """Repeat the recorded requests, and yield a message for each response that differs."""
    for request in filter(applies_today, expected.get(key, [])):
        if isinstance(request["body"], dict) and "calculating" in request["body"]:
            request["body"]["calculating"] = []  # A release may have left some queued.
        response = _send(request, expected["tokens"])
        if (response.status_code, request["status"]) == (409, 200):
            _recalculate_grades()
            response = _send(request, expected["tokens"])
        found = {"status": response.status_code, "body": json.loads(response.getvalue())}
        where = f"{request['address']} with the token {request['token'] or 'missing'}"
        if isinstance(found["body"], dict) and found["body"].get("calculating"):
            # The stored grades are served during an upgrade's recalculation, which changes none.
            yield from difference(where, found["body"] | {"calculating": []}, request["body"])
            _recalculate_grades()
            found["body"] = _send(request, expected["tokens"]).json()
        old = as_text({name: request[name] for name in found})
        if not request["token"] and for_outsiders(old) != old:
            for_staff = _send(request | {"token": "ada"}, expected["tokens"]).json()
            yield from lost_reasons(where, as_text(for_staff), old)
        is_staff = request["token"] == "ada"
        yield from difference(where, found, json.loads(old if is_staff else for_outsiders(old)))


def api_client(token: str | None, headers: dict[str, str] | None = None) -> Client:
    authorisation = {"Authorization": f"Bearer {token}"} if token else {}
    return Client(headers=HOST | authorisation | (headers or {}))


def _send(request: dict[str, Any], tokens: dict[str, str]) -> Any:
    client = api_client(request["token"] and tokens[request["token"]], request.get("headers"))
    if "json" in request:
        return client.post(request["address"], request["json"], content_type="application/json")
    if "upload" not in request:
        return client.get(request["address"])
    file = SimpleUploadedFile("myTeam.py", request["upload"].encode())
    return client.post(request["address"], {"file": file})


def _recalculate_grades() -> None:
    """Do the work that a worker does after an upgrade has changed the calculation of grades."""
    from tournament.classroom.grades import calculated
    from tournament.core.background import work_queue

    for grading in apps.get_model("grades", "Grading").objects.all():
        calculated.refresh(grading)
    for row in apps.get_model("grades", "Recalculation").objects.all():
        work_queue.run(calculated.KIND, row.pk)


def saved_login(folder: Path, expected: dict[str, Any]) -> Iterator[str]:
    """Yield a message for each command that cannot use the saved login, offline or online."""
    if "login" not in expected:
        return
    layout = expected["login"]["layout"]
    with mock.patch.dict(os.environ, PACMAN_CONFIG_DIR=str(folder / "login")):
        for name in ("PACMAN_SITE", "PACMAN_TOKEN", "PACMAN_COURSE"):
            os.environ.pop(name, None)
        with mock.patch.object(socket.socket, "connect", side_effect=ConnectionRefusedError):
            if layout not in _engine("layouts"):
                yield f"the saved course settings lack the layout {layout}"
        with _served_site():
            for command, old in expected["login"]["commands"].items():
                new = json.loads(_engine(*command.split(), "--json"))
                as_student = json.loads(for_outsiders(as_text(old)))
                yield from difference(f"pacman-engine {command}", new, as_student)


def _engine(*words: str) -> str:
    with redirect_stdout(io.StringIO()) as output:
        code = cli.main(words)
    if code:
        raise SystemExit(f"pacman-engine {' '.join(words)}:\n{output.getvalue()}")
    return output.getvalue()


class _QuietHandler(WSGIRequestHandler):
    def log_message(self, *_: Any) -> None:
        pass


@contextmanager
def _served_site() -> Iterator[None]:
    """Serve the site on a free port, and lead every new connection there.

    The saved login names port 8000, which another program may be using.
    """
    connect = socket.socket.connect
    with make_server("127.0.0.1", 0, WSGIHandler(), handler_class=_QuietHandler) as server:
        threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        try:
            with mock.patch.object(
                socket.socket, "connect", lambda own, _: connect(own, server.server_address)
            ):
                yield
        finally:
            server.shutdown()
