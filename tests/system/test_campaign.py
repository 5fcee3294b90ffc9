"""A short version of the campaign of failures in `make soak`."""

from __future__ import annotations

import sys

import pytest

from tests.subprocesses import Program

pytestmark = [pytest.mark.conda, pytest.mark.root]
FAILURES = (
    "clean_tmp",
    "lab_memory_limit",
    "full_store",
    "full_database_disk",
    "restart_mysql",
    "restart_boinc_client",
)


def test_a_site_recovers_by_itself_and_says_what_is_wrong():
    """The targets are times, which a slow or busy machine may miss. It gets three times as long."""
    options = ["--seconds", "5", "--slowdown", "3", "--only", *FAILURES]
    with Program([sys.executable, "-m", "benchmarks.soak.campaign", *options]) as campaign:
        status = campaign.await_end(3000)
    assert status == 0, "\n".join(campaign.lines)
    assert sum(" resumed after " in line for line in campaign.lines) == len(FAILURES)
