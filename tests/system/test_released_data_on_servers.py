"""Tests that data stored by earlier releases loads completely on MariaDB and MySQL."""

from __future__ import annotations

import pytest

from tests.system.released.releases import IMAGES, SERVERS, open_release

pytestmark = pytest.mark.stack


@pytest.mark.parametrize("database", SERVERS)
@pytest.mark.parametrize("release", IMAGES)
def test_the_data_of_a_release_loads_on_a_server(release: str, database: str) -> None:
    assert open_release(release, database) == "All of it is there.\n"
