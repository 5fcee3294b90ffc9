"""Tests for the decision to build the runtime image with numpy, which takes minutes."""

from __future__ import annotations

import pytest

from pacman_engine.teams.diagnosis.native_only import imports
from pacman_engine.teams.upload.archive import TeamArchive


@pytest.mark.parametrize(
    ("main", "is_needed"),
    [
        (b"import random", False),
        (b"import numpy", True),
        (b"from lib import model", True),
        (b"import importlib\nimportlib.import_module('lib.model')", True),
    ],
)
def test_only_code_that_the_agent_can_import_needs_numpy(main, is_needed):
    files = {"myTeam.py": main, "lib/model.py": b"import numpy", "plot.py": b"import numpy"}
    assert imports(TeamArchive(files, "myTeam.py"), "numpy") == is_needed
