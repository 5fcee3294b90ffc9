"""Tests that a new library is refused if it breaks what worked, or what a team needs."""

import pytest

from pacman_engine.teams.library import Library
from pacman_engine.teams.upload import library_trial
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.library_trial import try_imports
from pacman_engine.teams.upload.library_uses import uses_of

OLD = {
    "helpers.py": "STEP = 0\ndef plan():\n    import planner\n",
    "colours.py": "RED = 1",
    "tools/__init__.py": "",
    "tools/paths.py": "FAR = 9",
    "script.py": "1 / 0",
}


@pytest.fixture
def replace(runtime_image):
    def library(files):
        return Library({path: text.encode() for path, text in files.items() if text is not None})

    def replace(changes, code="", *, old=OLD, own=None):
        new = library(OLD | changes)
        files = {"team.py": code, **(own or {})}
        team = TeamArchive(library(files).files, "team.py")
        uses = uses_of([("Owls", team)], {*new.modules, *library(old).modules})
        return try_imports(new, runtime_image, previous=library(old) if old else None, uses=uses)

    return replace


@pytest.mark.parametrize("path", ["helpers.py", "tools/paths.py"])
def test_a_module_that_worked_must_still_work(replace, path):
    with pytest.raises(ArchiveError, match=f"{path}, line 1.*NameError"):
        replace({path: "STEP = O"})


@pytest.mark.parametrize(
    ("changes", "code"),
    [
        ({"helpers.py": None}, "import helpers"),
        ({"tools/paths.py": None}, "from tools import paths"),
        ({"helpers.py": ""}, "from helpers import STEP"),
        ({"helpers.py": ""}, "import helpers\nprint(helpers.STEP)"),
        ({"helpers.py": ""}, "import helpers as h\nprint(h.STEP.real)"),
        ({"tools/paths.py": ""}, "from tools import paths as p\nprint(p.FAR)"),
        ({"tools/paths.py": ""}, "import tools.paths\nprint(tools.paths.FAR)"),
        ({"planner.py": "1 / 0"}, "import helpers"),
        ({}, "def late():\n    import script"),
    ],
)
def test_what_a_team_needs_must_work(replace, changes, code):
    with pytest.raises(ArchiveError, match="Owls"):
        replace(changes, "import more", own={"more.py": code})


def test_a_first_library_is_refused_for_a_team_too(replace):
    with pytest.raises(ArchiveError, match="Owls"):
        replace({}, "import script", old={})


@pytest.mark.parametrize(
    ("changes", "code", "own"),
    [
        ({"demo.py": "1 / 0", "script.py": "2 / 0"}, "import helpers", {}),
        ({"colours.py": None, "helpers.py": "STEP = 1"}, "from helpers import STEP", {}),
        ({"helpers.py": "STEP = 1"}, "import helpers\nhelpers.never_existed", {}),
        ({"helpers.py": None}, "import helpers, script", {"helpers.py": "", "script.py": ""}),
        ({"helpers.py": None}, "", {"unused.py": "import helpers, script"}),
    ],
)
def test_a_change_that_harms_no_team_is_accepted(replace, changes, code, own):
    assert any("import script" in note for note in replace(changes, code, own=own))


def test_an_endless_script_does_not_hide_a_broken_module(replace, monkeypatch):
    monkeypatch.setattr(library_trial, "MIN_IMPORT_SECONDS", 0.2)
    endless = {"a_script.py": "while True: pass"}
    with pytest.raises(ArchiveError, match="helpers"):
        replace(endless | {"helpers.py": "STEP = O"}, old=OLD | endless)
