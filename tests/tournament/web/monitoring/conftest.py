"""Fixtures for the tests of the monitoring endpoints."""

from __future__ import annotations

import pytest
from prometheus_client.parser import text_string_to_metric_families

from tournament.core.files import disk
from tournament.domain.tournaments import master_lease
from tournament.web.monitoring import readiness
from tournament.web.stalls.background import record_sweep

TOKEN = "a-token-for-the-tests"
AUTHORISED = {"Authorization": f"Bearer {TOKEN}"}


def parse(text):
    """Return the samples of a scrape, keyed by name and label values in the labels' order."""
    return {
        (sample.name, *(value for _, value in sorted(sample.labels.items()))): sample.value
        for family in text_string_to_metric_families(text)
        for sample in family.samples
    }


@pytest.fixture(autouse=True)
def _monitoring(settings, monkeypatch):
    """Enable metrics, reuse no results, and ignore this machine's speed and free space."""
    settings.METRICS_TOKEN = TOKEN
    monkeypatch.setattr(readiness, "_latest", None)
    monkeypatch.setattr(readiness, "MAX_AGE", 0.0)
    monkeypatch.setattr(readiness, "TIMEOUT", 600.0)
    monkeypatch.setattr(disk, "MIN_FREE_BYTES", 0)
    monkeypatch.setattr(disk, "MIN_FREE_INODES", 0)


@pytest.fixture
def heartbeat(db, clock):
    """Start the heartbeats of a master and a worker, and return a function that repeats them."""
    owner = master_lease.acquire(interface="multicore", workers=1)

    def beat():
        master_lease.renew(owner)
        record_sweep()

    beat()
    return beat
