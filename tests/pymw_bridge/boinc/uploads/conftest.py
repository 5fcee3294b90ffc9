"""Fixtures for the upload and download tests."""

from __future__ import annotations

import pytest

from tests.pymw_bridge.boinc.sqlite_project import SqliteProject


@pytest.fixture
def job(world: SqliteProject) -> str:
    """The name of a result that is in progress on a volunteer's host."""
    world.submit()
    (name,) = world.volunteer("ada").fetch()
    return name
