"""Tests that no guests run on a system that limits memory, where teams would be blamed unfairly."""

from __future__ import annotations

import resource
import subprocess
import sys
from pathlib import Path

import pytest

from pymw_bridge.interpreter import system_memory_check

ROOT = Path(__file__).resolve().parents[3]
PROGRAM = """
import resource, sys
limit = getattr(resource, sys.argv[1])
resource.setrlimit(limit, (2**36, resource.getrlimit(limit)[1]))
from pymw_bridge.interpreter.wasm import unavailable_reason
print(unavailable_reason())
"""


@pytest.mark.parametrize(("limit", "option"), [("RLIMIT_AS", "-v"), ("RLIMIT_DATA", "-d")])
def test_a_process_whose_memory_is_limited_runs_no_guests(limit, option):
    done = subprocess.run(
        [sys.executable, "-c", PROGRAM, limit], cwd=ROOT, capture_output=True, text=True, check=True
    )
    assert f"ulimit {option} unlimited" in done.stdout


def test_a_process_without_memory_limits_may_run_guests():
    assert resource.getrlimit(resource.RLIMIT_AS)[0] == resource.RLIM_INFINITY
    assert system_memory_check.find_memory_limit() is None


@pytest.mark.parametrize(("setting", "fit"), [("0\n", True), ("1\n", True), ("2\n", False)])
def test_a_system_without_memory_overcommit_runs_no_guests(tmp_path, monkeypatch, setting, fit):
    file = tmp_path / "overcommit_memory"
    file.write_text(setting)
    monkeypatch.setattr(system_memory_check, "_OVERCOMMIT", file)
    assert (system_memory_check.find_memory_limit() is None) is fit
