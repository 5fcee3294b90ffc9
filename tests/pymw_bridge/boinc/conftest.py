"""Fixtures shared by the tests of the BOINC server."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from pymw_bridge.boinc.sqlite.store import SqliteStore
from tests.pymw_bridge.boinc.sqlite_project import SqliteProject


@pytest.fixture
def world(tmp_path: Path) -> Iterator[SqliteProject]:
    """A BOINC project with one app version and no workunits."""
    store = SqliteStore(tmp_path / "boinc.sqlite")
    world = SqliteProject(store, tmp_path)
    world.publish()
    yield world
    store.close()
