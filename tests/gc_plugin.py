"""Pytest plugin that limits garbage collection to objects created while tests run.

Modules and thousands of test items stay alive until the end. Without this plugin, every full
collection would traverse them all.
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
