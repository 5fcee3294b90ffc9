"""No loop is much dearer for the host than for the agent that runs it.

Processor time of the thread that runs the guest, beside that of a loop that does nothing, for
machines are not equally fast. The benchmark sandbox_costs measures all loops in plain seconds;
these are the ones that could be dear.
"""

from __future__ import annotations

import pytest

from benchmarks._loops import ARRAYS, CACHED, cost_of

DEAR = (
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
DEAR_WITH_NUMPY = ("filling an array", "summing every eighth number", "multiplying matrices")
TRIES = 5
MOST = 8
"""Times as much as doing nothing for as long a reference time; the slowest has about 4.5."""


@pytest.mark.slow
@pytest.mark.parametrize("name", DEAR)
def test_no_loop_costs_the_host_far_more_than_one_that_does_nothing(name):
    check(CACHED[name])


@pytest.mark.parametrize("name", DEAR_WITH_NUMPY)
def test_no_loop_over_arrays_does_so_either(name, numpy_image):
    check(ARRAYS[name], numpy_image)


def check(loop, image=None):
    ratios = []
    for _ in range(TRIES):
        ratios.append(cost(loop, image) / cost(CACHED["nothing"], image))
        if ratios[-1] <= MOST:
            return
    pytest.fail(f"{ratios} times as dear as doing nothing")


def cost(loop, image):
    """Processor seconds for a reference second."""
    return cost_of(loop, 0.05, image).ratio
