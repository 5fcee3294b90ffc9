"""Pytest plugin that keeps the tests' processes at normal priority, unless a test is about that.

A site gives its matches a low priority. Beside other tests they would get 1% of a core, and time
out. The switch is a `.pth` file, because workers start with `python -I`, and because the product
should not have a setting for its tests.
"""

import os
import site
from pathlib import Path

import pytest

PTH_FILE = Path(__file__).with_suffix(".pth")
VARIABLES = {"TESTS_AT_NORMAL_PRIORITY": "1"}


def pytest_configure():
    os.environ.update(VARIABLES)
    site.addpackage(str(PTH_FILE.parent), PTH_FILE.name, set())


@pytest.fixture
def real_priorities(monkeypatch):
    """Let this test, and the processes that it starts, lower their priority."""
    for name in VARIABLES:
        monkeypatch.delenv(name)
