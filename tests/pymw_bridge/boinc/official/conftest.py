"""An official project, and masters on it."""

from __future__ import annotations

import pytest

from pymw_bridge import Master
from tests.pymw_bridge.boinc.official.fake_server import Project, served
from tests.pymw_bridge.boinc.official.hosts import Crowd, an_interface


@pytest.fixture
def project():
    return Project()


@pytest.fixture
def url(project):
    with served(project) as address:
        yield address


@pytest.fixture
def make_master(url, tmp_path):
    """make_master() -> Master on the project; ends with the test, waiting for nothing."""
    masters = []

    def make(journal=None, **options):
        masters.append(Master(an_interface(url, tmp_path, **options), journal=journal))
        return masters[-1]

    yield make
    for master in masters:
        master.leave()


@pytest.fixture
def crowd(project):
    """crowd(master): volunteers, as long as the block runs."""
    return lambda master: Crowd(project, master._port.interface.look)
