"""Tests for jobs whose address space outgrows the BOINC client's swap limit.

BOINC 8.2.14 and 8.2.15 never resume such a task, so the worker must fail it.
"""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from pymw_bridge.boinc.rows import EXIT_OUT_OF_MEMORY
from pymw_bridge.boinc.task_documents import WorkunitDocument

from .volunteer_machine import Volunteer, until

SWAP = 512 * 2**20


def growing_job(folder: Path, **client: Any) -> Volunteer:
    volunteer = Volunteer(folder, **{"version": (8, 2, 15), "swap": SWAP, **client})
    volunteer.task(WorkunitDocument("jobs:grow"))
    return volunteer


@pytest.mark.parametrize(
    ("client", "order"),
    [
        ({}, ""),
        ({}, "<suspend/>"),
        ({}, "<quit/>"),
        ({"version": (8, 2, 14), "swap": 8 * SWAP, "swap_percent": 10}, ""),
    ],
)
def test_a_job_that_outgrows_the_swap_limit_exits_as_out_of_memory(
    tmp_path: Path, client: dict[str, Any], order: str
) -> None:
    volunteer = growing_job(tmp_path, **client)
    with volunteer.started() as worker:
        volunteer.wait_at(0)
        volunteer.allow_steps(0)
        until(lambda: worker.poll() is not None or "at 1" in volunteer.log.read_text(), "growth")
        if order:
            volunteer.send(order)
        assert volunteer.wait_for_exit(worker) == EXIT_OUT_OF_MEMORY
    assert volunteer.exit_markers() == {}
    assert "swap" in volunteer.log.read_text()


@pytest.mark.parametrize(
    "client", [{"swap": 2 * SWAP}, {"swap": 0}, {"version": (8, 2, 13)}, {"version": (8, 2, 16)}]
)
def test_a_job_finishes_if_the_client_allows_its_size(
    tmp_path: Path, client: dict[str, Any]
) -> None:
    volunteer = growing_job(tmp_path, **client)
    volunteer.allow_steps(0)
    with volunteer.started() as worker:
        volunteer.wait_at(1)
        volunteer.send("<suspend/>")
        until(lambda: volunteer.send("<resume/>"), "the worker has taken the order")
        volunteer.allow_steps(1)
        assert volunteer.wait_for_exit(worker) == 0
    assert volunteer.result().ok
