"""The code inside a runtime image that receives a team's files and handles the referee's requests.

This module is imported while the image is built, so the agent API is loaded before any agent.
"""

from __future__ import annotations

import base64
import json
from collections.abc import Callable
from functools import lru_cache
from importlib import import_module
from typing import Any, Protocol

from pacman_engine import PROTOCOL
from pacman_engine.agent_api import debug_draw, importing
from pacman_engine.teams.diagnosis.tracebacks import OUT_OF_MEMORY
from pacman_engine.teams.runners import warmup
from pacman_engine.teams.runners.rpc_server import RESERVE, TeamServer
from pacman_engine.teams.runners.wire import MOVE_REQUESTS

HOME = "/home"
_MOVE_START = len(next(iter(MOVE_REQUESTS)))
_OUT_OF_MEMORY = json.dumps({"fault": OUT_OF_MEMORY})


class _Files(Protocol):
    def mount(self, path: str, data: bytes) -> None: ...

    def remove(self, path: str) -> None: ...

    def link(self, target: str, path: str) -> None: ...


class _Machine(Protocol):
    files: _Files

    def note(self, text: str) -> None: ...

    def start_sampling(self, seconds: float) -> None: ...


class _SandboxServer(TeamServer):
    """A `TeamServer` that also accepts the `sample` request, which is never sent in a match."""

    machine: _Machine

    def _sample(self, seconds: float) -> None:
        debug_draw.note = lambda text: None  # Drawings would use the same stream as the samples.
        self.machine.start_sampling(seconds)


_guest = _SandboxServer(HOME)


def prepare(machine: _Machine) -> None:
    """Import the agent API.

    This is called while the runtime image is built, before the emulated operating system `machine`
    is installed.
    """
    importing.install()
    debug_draw.note = machine.note
    for module in importing.FLAT_NAMES.values():
        import_module(module)
    _guest.machine = machine
    _guest.link = machine.files.link
    _guest.reserve = bytearray(RESERVE)  # In the snapshot, it costs a match no page faults.


def rehearse(machine: _Machine) -> None:
    """Play a few short matches to fill the interpreter's caches while the runtime image is built.

    This is called after the emulated operating system `machine` has been installed.
    """
    path = f"{HOME}/{warmup.MAIN}"
    machine.files.mount(path, warmup.TEAM)
    warmup.warm_up(HOME)
    machine.files.remove(path)


def answer(request: str) -> str:
    """Execute one JSON request and return the JSON reply, as described in `TeamServer.reply`.

    A `load` request also carries the team's files. A `hello` request returns the protocol version
    and is sent before the team is loaded.
    """
    try:
        if (agent := MOVE_REQUESTS.get(request[:_MOVE_START])) is not None:
            dumps, reply = json.dumps, _guest.reply(["act", agent, request[_MOVE_START:-2]])
            return _action_reply(dumps, reply["ok"]) if "ok" in reply else dumps(reply)
        call: list[Any] = json.loads(request)
        if call[0] == "hello":
            return json.dumps({"ok": PROTOCOL})
        if call[0] == "load":
            _mount(call.pop())
        return json.dumps(_guest.reply(call))
    except MemoryError:
        _guest.reserve.clear()
        return _OUT_OF_MEMORY


@lru_cache(maxsize=16)
def _action_reply(dumps: Callable[[Any], str], action: str) -> str:
    """Encode a reply, with caching. `dumps` is in the cache key because tests replace it.

    The attack tests do so to forge replies.
    """
    return dumps({"ok": action})


def _mount(files: dict[str, str]) -> None:
    for name, data in files.items():
        _guest.machine.files.mount(f"{HOME}/{name}", base64.b64decode(data))
