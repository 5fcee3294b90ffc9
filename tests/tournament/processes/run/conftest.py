from __future__ import annotations

import pytest

from tests.tournament.processes.run.command import Workspace


@pytest.fixture
def workspace(tmp_path, runtime_image):
    """Return an empty workspace. Its path has characters that are special in URLs and SQL."""
    path = tmp_path / "cw #1? 100% ü's"
    path.mkdir()
    return Workspace(path, runtime_image.path.parent)


@pytest.fixture
def three_teams(workspace):
    for name, team in (("Owls", "baseline"), ("Foxes", "greedy"), ("Żółwie", "wanderer")):
        workspace.add(name, team)
    return workspace
