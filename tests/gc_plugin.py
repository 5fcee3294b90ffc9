"""A plugin of pytest: Python looks for garbage only among what tests make.

Modules and thousands of tests live to the end, and each full collection would walk them all.
"""

from __future__ import annotations

import gc

import pytest

gc.disable()


@pytest.hookimpl(tryfirst=True)
def pytest_runtestloop() -> None:
    gc.freeze()
    gc.set_threshold(20_000)
    gc.enable()
