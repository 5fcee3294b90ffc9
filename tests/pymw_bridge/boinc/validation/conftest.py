"""Fixtures for the validator and transitioner tests."""

from __future__ import annotations

import pytest

from tests.pymw_bridge.boinc.validation.running_project import RunningProject


@pytest.fixture
def project(tmp_path):
    """Factory for a `RunningProject` in its own folder. Keyword arguments go to the constructor."""
    made = []

    def make(**options):
        folder = tmp_path / str(len(made))
        folder.mkdir()
        made.append(RunningProject(folder, **options))
        return made[-1]

    yield make
    for running in made:
        running.store.close()
