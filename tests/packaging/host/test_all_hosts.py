"""Tests that hostile guests behave and use fuel identically in all sandbox runtimes.

The native and browser runtimes are compared with the Python runtime. The native runtime is built
with sanitizers, which abort it at the first out-of-bounds access.
"""

from __future__ import annotations

from dataclasses import replace

import pytest

from pacman_engine.runtime import current_image
from pacman_engine.teams.interface import HostFault
from pacman_engine.teams.runners import wasm
from tests.system.attacks.cases_interpreter import HOST_FUNCTIONS
from tests.system.attacks.hostile_match import LIMITS, hostile, play
from tests.system.attacks.table import TABLE

from .native_guests import guest_class

SHORT_LIMITS = replace(LIMITS, move=0.05, warning=0.04)
"""Shorter limits for infinite loops, where running longer would prove nothing more."""
NAMES = [
    *HOST_FUNCTIONS,
    "replaces the request handler to send a huge reply",
    "recurses infinitely",
    "calls os._exit",
    "calls os.abort",
    "runs invalid bytecode",
    "loops forever",
    "fills the memory and keeps playing",
]


BODIES = {
    **{name: TABLE[name].body for name in NAMES},
    "fills its memory with a text": "text = 'x'\nwhile True: text += text",
    "leaves no memory for its reply": """
        import guest_entry
        guest_entry.answer = lambda request: 'x' * 150_000_000
        """,
    "looks at NaNs, clocks and lots": """
        import math, struct
        from datetime import datetime
        print(struct.pack("d", math.inf - math.inf), datetime.now(), os.urandom(200), "\\ufeff")
        """,
}
THROUGH_C = """
    from functools import cache
    deep = cache(lambda n: sorted([n], key=lambda n: deep(n + 1)))
    sys.setrecursionlimit(50_000)
    deep(0)
    """
LONG_CHAIN = TABLE["raises the recursion limit and recurses infinitely"].body
IN_C_ALONE = TABLE["overflows the native stack by freeing nested tuples"].body


def play_attack(body, wit_world=None, limits=LIMITS):
    """Play a match with the attack code in `body`, and return its record with `seconds` zeroed.

    Without `wit_world`, the match runs in the Python runtime.
    """
    with pytest.MonkeyPatch.context() as patch:
        if wit_world is not None:
            patch.setattr(wasm, "Guest", guest_class(wit_world))
        record = play("wasm", hostile(body), limits=limits)
    assert record.fuel is not None
    return replace(record, seconds=0)


@pytest.mark.parametrize("name", BODIES)
def test_an_attack_ends_the_same_way_in_all_hosts(name, wit_world):
    limits = SHORT_LIMITS if name.startswith("loops") else LIMITS
    assert play_attack(BODIES[name], wit_world, limits) == play_attack(BODIES[name], limits=limits)


@pytest.mark.parametrize("body", [THROUGH_C, LONG_CHAIN], ids=["through C", "50 000 frames"])
def test_recursion_reaches_the_same_depth_in_all_hosts(body, wit_world):
    assert play_attack(body, wit_world) == play_attack(body)


def test_the_native_host_has_the_same_stack_size_as_the_python_host(native_talk):
    assert play_attack(IN_C_ALONE, native_talk) == play_attack(IN_C_ALONE)


def test_a_browser_stack_overflow_is_a_host_fault(tab):
    with pytest.raises(HostFault, match="this device has too little stack"):
        play_attack(IN_C_ALONE, tab.talk(current_image()))


def test_memory_denied_by_the_device_is_a_host_fault(tab):
    small = tab.talk(current_image(), max_pages=1000)
    with pytest.raises(HostFault, match="this device has too little memory"):
        play_attack(BODIES["fills the memory and keeps playing"], small)
