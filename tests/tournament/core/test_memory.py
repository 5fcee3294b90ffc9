"""Tests that the number of matches follows from the server's memory."""

from __future__ import annotations

import pytest

from pymw_bridge.interpreter import control_groups
from tournament.core import memory
from tournament.processes.checks import check_memory

GIB = 1 << 30


@pytest.fixture
def server(tmp_path, monkeypatch, settings):
    def make(total, limit=None, cores=2):
        (tmp_path / "meminfo").write_text(f"MemTotal: {int(total * GIB / 1024)} kB\n")
        monkeypatch.setattr(memory, "_MEMINFO", tmp_path / "meminfo")
        monkeypatch.setattr(control_groups, "memory_limit", lambda: limit and limit * GIB)
        monkeypatch.setattr(memory, "core_count", lambda: cores)
        settings.MATCH_WORKERS, settings.WORKER_PROCESSES = None, 2

    return make


@pytest.mark.parametrize(
    ("total", "limit", "cores", "workers"),
    [
        (3.8, None, 2, 2),  # what the kernel leaves of the guide's 4 GB
        (3.8, None, 8, 2),
        (16, None, 8, 8),
        (64, 3, 32, 2),
        (64, 1 << 33, 32, 32),
        (1, None, 4, 1),
    ],
)
def test_one_match_runs_per_core_as_far_as_they_fit(server, total, limit, cores, workers):
    server(total, limit, cores)
    assert memory.match_workers() == workers


def test_a_lab_machine_needs_no_room_for_checks(server):
    server(3.8, cores=8)
    assert memory.lab_processes() == 4


def test_a_setting_that_does_not_fit_is_kept_with_a_warning(server, settings):
    server(3.8)
    assert check_memory(["default"]) == []
    settings.MATCH_WORKERS = 3
    assert memory.match_workers() == 3
    assert [one.id for one in check_memory(["default"])] == ["tournament.W012"]
