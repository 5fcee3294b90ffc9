"""Fixtures for a fake official BOINC server and PyMW masters that use it."""

from __future__ import annotations

import pytest

from pymw_bridge import Master
from tests.pymw_bridge.boinc.official.fake_server import Project, served
from tests.pymw_bridge.boinc.official.hosts import VolunteerLoop, an_interface


@pytest.fixture
def project():
    return Project()


@pytest.fixture
def url(project):
    with served(project) as project_url:
        yield project_url


@pytest.fixture
def make_master(url, tmp_path):
    """Factory for a `Master` on the project. At teardown, masters exit without waiting
    for tasks.
    """
    masters = []

    def make(journal=None, **options):
        masters.append(Master(an_interface(url, tmp_path, **options), journal=journal))
        return masters[-1]

    yield make
    for master in masters:
        master.leave()


@pytest.fixture
def running_hosts(project):
    """Provide `running_hosts(master)`, a context manager that runs fake volunteers."""
    return lambda master: VolunteerLoop(project, master._adapter.interface.poll_now)
