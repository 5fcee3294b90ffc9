"""Guests and jails leave nothing behind, however they end."""

from __future__ import annotations

import gc
import os

import pytest

from pymw_bridge.interpreter.wasm import Guest
from tests.subprocesses import descendants

from .arena import LIMITS, hostile, play
from .meter import descriptors, guest_threads, resident

ENDS = (
    "return 'Stop'",
    "os._exit(0)",
    "agent.kept = bytearray(50_000_000)\n1 / 0",
    "time.sleep(9)",
    "def deeper(_=None):\n    return max([1], key=deeper)\ndeeper()",
    "print('x' * 500_000)\nreturn 'x' * 70_000",
)
ROUNDS = 8


@pytest.mark.slow
def test_sixty_matches_that_end_in_all_ways_leave_nothing_behind():
    def rounds(count):
        for _ in range(count):
            for body in ENDS:
                play("wasm", hostile(body), length=8)
        assert guest_threads() == []
        gc.collect()

    rounds(2)  # what is kept for good, is kept now
    before, files = resident(), descriptors()
    rounds(ROUNDS)
    assert descriptors() == files
    grown = resident() - before
    assert grown < 25, f"{grown:.1f} MB after {ROUNDS * len(ENDS)} matches, and two guests each"


def guests():
    """Return the guests in this process, after the threads that just played have ended."""
    assert guest_threads() == []
    gc.collect()
    return {thing for thing in gc.get_objects() if type(thing) is Guest}


def test_a_team_that_is_not_closed_is_given_back_with_its_last_reference():
    """Nothing in the process holds a guest but who opened it."""
    of_earlier_tests = guests()
    for body in ENDS:
        play("wasm", hostile(body), length=8)
    assert guests() - of_earlier_tests == set()


@pytest.mark.system
def test_jails_leave_no_process_and_no_pipe_behind():
    play("native", hostile("return 'Stop'"), length=8)
    gc.collect()  # what other tests have left open
    before, files = descendants(os.getpid()), descriptors()
    for body in ENDS:
        play("native", hostile(body), length=8, limits=LIMITS)
    assert descendants(os.getpid()) == before
    assert descriptors() == files
