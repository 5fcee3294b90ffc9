"""Tests that no loop costs the server much more CPU time than the agent is charged in fuel (counted
WebAssembly instructions).

Machines differ in speed, so each loop's CPU time is compared with the time for an empty loop. The
`sandbox_costs` benchmark measures all loops in seconds. These tests cover only the loops that could
be expensive.
"""

from __future__ import annotations

import pytest

from benchmarks._hostile_loops import ARRAYS, CACHED, cost_of

EXPENSIVE = (
    "time.time",
    "datetime.now",
    "time.sleep(0)",
    "host_clock",
    "os.urandom of 1",
    "os.urandom of 64 kB",
    "host_random of 64 kB",
    "random.Random()",
    "uuid4",
    "print",
    "os.write of 1",
    "host_write of wide text",
    "making files",
    "growing to the limit",
    "copying every other byte",
    "sorting",
    "large remainders",
    "square roots",
)
EXPENSIVE_WITH_NUMPY = ("filling an array", "summing every eighth number", "multiplying matrices")
TRIES = 5
MAX_RATIO = 8
"""Maximum CPU time of a loop, as a multiple of that of an empty loop that uses the same fuel.

The most expensive known loop has a ratio of about 4.5.
"""


@pytest.mark.parametrize("name", EXPENSIVE)
def test_no_loop_costs_far_more_cpu_time_than_an_empty_loop(name):
    check(CACHED[name])


@pytest.mark.parametrize("name", EXPENSIVE_WITH_NUMPY)
def test_no_numpy_loop_costs_far_more_cpu_time_than_an_empty_loop(name, numpy_image):
    check(ARRAYS[name], numpy_image)


def check(loop, image=None):
    ratios = []
    for _ in range(TRIES):
        ratios.append(cost(loop, image) / cost(CACHED["nothing"], image))
        if ratios[-1] <= MAX_RATIO:
            return
    pytest.fail(f"{ratios} times as dear as doing nothing")


def cost(loop, image):
    """Return the CPU seconds that `loop` takes per reference second (a fixed amount of fuel)."""
    return cost_of(loop, 0.05, image).ratio
