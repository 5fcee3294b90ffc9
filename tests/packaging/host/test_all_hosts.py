"""Guests do and pay the same in the native host and in browsers as in ours, whatever they try.

The native host runs under sanitizers here: they end it at the first access that is out of bounds.
"""

from __future__ import annotations

from dataclasses import replace

import pytest

from pacman_engine.runtime import current_image
from pacman_engine.teams.interface import HostFault
from pacman_engine.teams.runners import wasm
from tests.system.attacks.arena import LIMITS, hostile, play
from tests.system.attacks.cases_interpreter import HOST_FUNCTIONS
from tests.system.attacks.table import TABLE

from .native_guests import guest_class

BRIEF = replace(LIMITS, move=0.05, warning=0.04)
"""For loops without end, of which less tells as much."""
NAMES = [
    *HOST_FUNCTIONS,
    "replaces its side of the talk by a flood",
    "recurses without end",
    "ends its process",
    "aborts",
    "loops without end",
    "takes all memory and plays on",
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
LONG_CHAIN = TABLE["raises the limit and recurses"].body
IN_C_ALONE = TABLE["nests too deep for its native stack"].body


def played(body, wit_world=None, limits=LIMITS):
    """The record of an attack, but for its seconds; by default in our own host."""
    with pytest.MonkeyPatch.context() as patch:
        if wit_world is not None:
            patch.setattr(wasm, "Guest", guest_class(wit_world))
        record = play("wasm", hostile(body), limits=limits)
    assert record.fuel is not None
    return replace(record, seconds=0)


@pytest.mark.slow
@pytest.mark.parametrize("name", BODIES)
def test_an_attack_ends_the_same_way_in_all_hosts(name, wit_world):
    limits = BRIEF if name.startswith("loops") else LIMITS
    assert played(BODIES[name], wit_world, limits) == played(BODIES[name], limits=limits)


@pytest.mark.parametrize("body", [THROUGH_C, LONG_CHAIN], ids=["through C", "50 000 frames"])
def test_a_recursion_gets_as_deep_in_all_hosts(body, wit_world):
    assert played(body, wit_world) == played(body)


@pytest.mark.slow
def test_the_native_host_has_our_stack(native_talk):
    assert played(IN_C_ALONE, native_talk) == played(IN_C_ALONE)


def test_the_small_stack_of_a_browser_is_no_fault_of_a_team(tab):
    with pytest.raises(HostFault, match="this device has too little stack"):
        played(IN_C_ALONE, tab.talk(current_image()))


def test_memory_that_a_device_refuses_is_no_fault_of_a_team(tab):
    small = tab.talk(current_image(), most_pages=1000)
    with pytest.raises(HostFault, match="this device has too little memory"):
        played(BODIES["takes all memory and plays on"], small)
