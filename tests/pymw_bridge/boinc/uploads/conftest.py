from __future__ import annotations

import pytest

from tests.pymw_bridge.boinc.sqlite_project import World


@pytest.fixture
def job(world: World) -> str:
    """The name of a result that somebody's host is computing."""
    world.submit()
    (name,) = world.volunteer("ada").fetch()
    return name
