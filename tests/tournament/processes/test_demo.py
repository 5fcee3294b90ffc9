"""Tests for the agents that take part in the demo."""

from __future__ import annotations

import pytest

from pacman_engine.teams.upload.archive import read_upload
from tournament.processes.demo import entrants


@pytest.mark.parametrize("name", entrants.entrant_names())
def test_every_demo_entrant_is_a_valid_upload(name: str):
    data = entrants.archive_of(name).to_zip()
    assert read_upload(data, f"{name}.zip").to_zip() == data
