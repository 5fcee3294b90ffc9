"""Fixtures for the scheduler tests: the BOINC clients of two volunteers."""

from __future__ import annotations

import pytest

from tests.pymw_bridge.boinc.sqlite_project import Client, SqliteProject


@pytest.fixture
def ada(world: SqliteProject) -> Client:
    return world.volunteer("ada")


@pytest.fixture
def bob(world: SqliteProject) -> Client:
    return world.volunteer("bob", host_cpid="b" * 32, domain_name="laptop")
