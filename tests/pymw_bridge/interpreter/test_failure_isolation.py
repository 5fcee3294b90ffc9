"""Tests that a failure in one guest or in the sandbox runtime is not blamed on another guest."""

from __future__ import annotations

import base64
import json
from concurrent.futures import ThreadPoolExecutor

import pytest

from pacman_engine.runtime import current_image
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.runners.rpc_client import setup_message
from pymw_bridge.interpreter.errors import InterpreterError, Interrupted
from pymw_bridge.interpreter.guest_thread import in_guest_thread
from pymw_bridge.interpreter.wasm import Guest
from tests.pymw_bridge.interpreter import guests
from tests.pymw_bridge.interpreter.guests import run_in_guest

REFUSED = "import wit_world\nwit_world.host_random(100_000)"
HONEST = "result = sum(len(str(i)) for i in range(3_000))"
ROUNDS = 12


def test_a_rejected_host_call_in_one_guest_does_not_affect_other_guests():
    sources = [REFUSED, HONEST] * ROUNDS
    with ThreadPoolExecutor(4) as threads:
        ran = list(threads.map(run_in_guest, sources))
    for refused, honest in zip(ran[::2], ran[1::2], strict=True):
        assert refused.fault.kind is FaultKind.EXIT
        assert "random bytes" in refused.fault.message
        assert honest.fault is None
        assert honest.result == 10 + 90 * 2 + 900 * 3 + 2_000 * 4


def test_a_host_failure_is_not_blamed_on_the_guest():
    def broken(stream: int, data: bytes) -> None:
        raise OSError("the disk is full")

    source = base64.b64encode(b"print(1)").decode()
    setup = setup_message(guests.setup(), "main.py")

    def call_guest() -> None:
        guest = Guest(current_image(), seed=b"seed", write=broken)
        guest.call(json.dumps(["load", setup, {"main.py": source}]), 10**10)

    with pytest.raises(InterpreterError, match="disk is full") as caught:
        in_guest_thread(call_guest)
    assert not isinstance(caught.value, Interrupted)


@pytest.mark.parametrize("failing", ["the request", "a host function's value"])
def test_a_host_memory_error_in_string_conversion_is_not_blamed_on_the_guest(monkeypatch, failing):
    class Request(str):
        encode = no_memory if failing == "the request" else str.encode

    def call_guest() -> None:
        guest = Guest(current_image(), seed=b"seed", write=lambda stream, data: None)
        if failing != "the request":
            monkeypatch.setattr("ctypes.string_at", no_memory)
        guest.call(Request('["hello"]'), 10**10)

    with pytest.raises(InterpreterError, match="MemoryError") as caught:
        in_guest_thread(call_guest)
    assert not isinstance(caught.value, Interrupted)


def no_memory(*arguments: object) -> None:
    raise MemoryError
