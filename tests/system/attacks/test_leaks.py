"""Tests that the WebAssembly and native sandboxes leak no resources, however a match ends."""

from __future__ import annotations

import gc
import os

import pytest

from pymw_bridge.interpreter.wasm import Guest
from tests.subprocesses import descendants

from .hostile_match import LIMITS, hostile, play
from .resource_usage import count_descriptors, guest_threads, resident_megabytes

ENDINGS = (
    "return 'Stop'",
    "os._exit(0)",
    "agent.kept = bytearray(50_000_000)\n1 / 0",
    "time.sleep(9)",
    "def deeper(_=None):\n    return max([1], key=deeper)\ndeeper()",
    "print('x' * 500_000)\nreturn 'x' * 70_000",
)
ROUNDS = 8


def test_sixty_matches_with_various_endings_leak_no_resources():
    def rounds(count):
        for _ in range(count):
            for body in ENDINGS:
                play("wasm", hostile(body), length=8)
        assert guest_threads() == []
        gc.collect()

    rounds(2)  # warm up, so that permanent caches are filled
    before, files = resident_megabytes(), count_descriptors()
    rounds(ROUNDS)
    assert count_descriptors() == files
    grown = resident_megabytes() - before
    assert grown < 25, f"{grown:.1f} MB after {ROUNDS * len(ENDINGS)} matches, and two guests each"


def guests():
    """Wait for the sandbox threads to exit, and return all sandbox instances (`Guest`) still in
    memory.
    """
    assert guest_threads() == []
    gc.collect()
    return {thing for thing in gc.get_objects() if type(thing) is Guest}


def test_guests_are_freed_when_their_last_reference_is_dropped():
    """Only the code that opened a sandboxed guest may hold a reference to it."""
    existing = guests()
    for body in ENDINGS:
        play("wasm", hostile(body), length=8)
    assert guests() - existing == set()


@pytest.mark.system
def test_jails_leave_no_process_and_no_pipe_behind():
    play("native", hostile("return 'Stop'"), length=8)
    gc.collect()  # close files that other tests left open
    before, files = descendants(os.getpid()), count_descriptors()
    for body in ENDINGS:
        play("native", hostile(body), length=8, limits=LIMITS)
    assert descendants(os.getpid()) == before
    assert count_descriptors() == files
