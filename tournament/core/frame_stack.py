"""A workaround for slow calls in deep Python stacks.

CPython keeps frames in blocks of 16 kB, and frees a block as soon as it is empty. A loop that runs
near the end of a block therefore maps and unmaps memory on every call. Django's stacks are deep
enough for that to happen in ordinary requests.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, TypeVar

T = TypeVar("T")


def call_in_one_block(function: Callable[..., T], /, *arguments: Any) -> T:
    """Call `function` with one large block of stack memory for all of its nested calls."""
    return function(*arguments)


# CPython doubles a new block until the frame fits. A frame of just over 512 kB thus leaves almost
# 512 kB for later frames. The frame's own pages are never touched, so they use no memory.
call_in_one_block.__code__ = call_in_one_block.__code__.replace(co_stacksize=2**16)
