"""Tests for removing the temporary directories of masters that were killed with their workers."""

from __future__ import annotations

import os
import subprocess

from pymw_bridge.local import temp_directories


def test_a_dead_masters_directory_is_removed_when_it_is_old(tmp_path, monkeypatch):
    monkeypatch.setattr(temp_directories.tempfile, "gettempdir", lambda: str(tmp_path))
    gone = subprocess.Popen(["true"])
    gone.wait()
    ages = {f"pymw-workers-{gone.pid}-old": 1e9, f"pymw-workers-{gone.pid}-new": 4e9}
    ages |= {f"pymw-workers-{os.getpid()}-ours": 1e9, "pymw-workers-nobodys": 1e9, "other": 1e9}
    for name, changed in ages.items():
        (tmp_path / name).mkdir()
        (tmp_path / name / "body").touch()
        os.utime(tmp_path / name, (changed, changed))
    temp_directories.remove_stale_directories()
    left = {path.name for path in tmp_path.iterdir()}
    assert left == set(ages) - {f"pymw-workers-{gone.pid}-old", "pymw-workers-nobodys"}


def test_the_worker_directory_name_contains_the_pid_of_the_master(make_master):
    master = make_master("multicore")
    directory = master._adapter.interface._directory
    assert directory.name.startswith(f"pymw-workers-{os.getpid()}-")
