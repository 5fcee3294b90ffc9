"""Pytest plugin that removes two costs which CPython adds to a large test suite."""

from __future__ import annotations

import gc

import pytest
from _pytest import runner

from tournament.core.frame_stack import call_in_one_block

gc.disable()


@pytest.hookimpl(tryfirst=True)
def pytest_runtestloop() -> None:
    """Exempt modules and test items, which live until the end, from garbage collection."""
    gc.freeze()
    gc.set_threshold(20_000)
    gc.enable()


def pytest_runtest_protocol(item: pytest.Item, nextitem: pytest.Item | None) -> bool:
    call_in_one_block(runner.pytest_runtest_protocol, item, nextitem)
    if nextitem is None or nextitem.path != item.path:
        # What outlives a module's tests, such as templates and reports, also lives until the end.
        gc.collect()
        gc.freeze()
    return True
