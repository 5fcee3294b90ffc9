"""Tests for the `tests.isolation` plugin, which hides optional programs from tests without a
marker.
"""

from __future__ import annotations

import os
import shutil
import subprocess

import pytest

from pymw_bridge.interpreter.native.isolation_layers import missing_layers
from tests.subprocesses import find_program

OPTIONAL = ["boinc", "cc", "chromium-headless-shell", "mariadbd", "nginx", "redis-server", "wine"]


@pytest.mark.parametrize("name", OPTIONAL)
def test_an_unmarked_test_finds_no_optional_program(name):
    assert shutil.which(name) is None
    assert subprocess.run(["sh", "-c", f"command -v {name}"]).returncode != 0
    with pytest.raises(AssertionError, match=r"mark\.system"):
        find_program(name, "any")


def test_an_unmarked_test_has_no_jail():
    assert "namespaces" in missing_layers()


@pytest.mark.system
def test_a_marked_test_finds_what_is_installed():
    assert "namespaces" not in missing_layers()
    assert find_program("nginx", "nginx")


def test_child_processes_buffer_their_output_as_on_a_fresh_machine():
    assert "PYTHONUNBUFFERED" not in os.environ
