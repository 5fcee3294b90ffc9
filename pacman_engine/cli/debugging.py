"""Support for `breakpoint()` in agents that run without a sandbox.

An agent's output is captured, so the debugger must use the real terminal streams to be visible.
"""

from __future__ import annotations

import contextlib
import os
import sys
from collections.abc import Iterator
from typing import Any


@contextlib.contextmanager
def breakpoints() -> Iterator[None]:
    """Make `breakpoint()` open pdb on the real terminal, unless `PYTHONBREAKPOINT` is set."""
    before = sys.breakpointhook
    if "PYTHONBREAKPOINT" not in os.environ:
        sys.breakpointhook = _stop
    try:
        yield
    finally:
        sys.breakpointhook = before


def _stop(*arguments: Any, **options: Any) -> None:
    import pdb  # slow to import and rarely needed

    pdb.Pdb(stdin=sys.__stdin__, stdout=sys.__stdout__).set_trace(sys._getframe(1))
