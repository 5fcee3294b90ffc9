"""Tests that an accepted library can be imported, with real packages too."""

import random
import re
from importlib.metadata import distribution
from pathlib import Path

import pytest

from pacman_engine.teams.library import Library
from pacman_engine.teams.upload import library_trial, library_upload
from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.library_process import read_and_try
from pacman_engine.teams.upload.library_trial import try_imports
from pacman_engine.teams.upload.library_upload import find_library, read_library_upload
from tests.live_site import ROOT
from tests.pacman_engine.teams.test_library import log_of, printed, team_with, zipped

DOMAIN = b"""(define (domain pacman) (:predicates (home) (fed) (scored))
  (:action eat :parameters () :precondition (home) :effect (and (fed) (not (home))))
  (:action return :parameters () :precondition (fed) :effect (and (home) (scored))))"""
PROBLEM = "(define (problem p) (:domain pacman) (:objects me) (:init (home)) (:goal (scored)))"


def installed_files(name):
    """Return a real package's files as `pip install --target` leaves them."""
    files = distribution(name).files
    return {re.sub(r"^(\.\./)+", "", str(one)): Path(one.locate()).read_bytes() for one in files}


def library(**modules):
    return Library({f"{name}.py": text.encode() for name, text in modules.items()})


def test_a_real_package_reads_its_own_version(runtime_image, tmp_path):
    files = installed_files("pqdict")
    found, notes = read_and_try(zipped(files), "pqdict.whl", startup=15, elsewhere=())
    team = team_with(
        "import pqdict; print(pqdict.__version__, pqdict.pqdict(dict(a=2, b=1)).top())"
    )
    assert (notes, printed(log_of(team, "wasm", found))) == ([], ["1.5.1", "b"])
    for name, data in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_bytes(data)
    assert find_library(tmp_path) == found


def test_the_guides_planner_plans_in_the_sandbox(runtime_image):
    guide = (ROOT / "docs/instructor-reference.md").read_text("utf-8")
    code = re.search(r"```python\n(from pyperplan.*?)```", guide, re.DOTALL)[1]
    files = {f"lib/{name}": data for name, data in installed_files("pyperplan").items()}
    found, notes = read_and_try(zipped(files), "library.zip", startup=15, elsewhere=())
    own = {"plans.py": code.encode(), "domain.pddl": DOMAIN}
    team = team_with(f"import plans; print(*plans.plan({PROBLEM!r}))", own)
    assert (found.modules, notes) == (["pyperplan"], [])
    assert printed(log_of(team, "wasm", found)) == ["(eat)", "(return)"]


@pytest.mark.parametrize(
    ("source", "message"),
    [
        ("x = 1\n1 / 0", r"`import second`.*second.py, line 2.*ZeroDivisionError"),
        ("import absent\nabsent.go()", "No module named 'absent'.*Add that package"),
        ("raise SystemExit", "SystemExit"),
        ("while True: pass", "reference seconds.*second"),
        ("while True: print('x' * 1000)", "reference seconds"),
    ],
)
def test_a_module_that_cannot_be_imported_is_named(runtime_image, monkeypatch, source, message):
    monkeypatch.setattr(library_trial, "MIN_IMPORT_SECONDS", 0.1)
    with pytest.raises(ArchiveError, match=message):
        try_imports(library(first="", second=source, third=""), runtime_image)


def test_a_dependency_that_only_some_code_needs_gets_a_note(runtime_image):
    plots = library(plots="import matplotlib\ndef show():\n    matplotlib.show()")
    (note,) = try_imports(plots, runtime_image)
    assert "matplotlib" in note


def test_a_package_that_teams_get_elsewhere_stops_only_its_users_trial(runtime_image):
    needs = "import torch\ntorch.zeros(1)"
    assert len(try_imports(library(a=needs, b=""), runtime_image, elsewhere=["torch"])) == 1
    with pytest.raises(ArchiveError, match="import b"):
        try_imports(library(a=needs, b="1 / 0"), runtime_image, elsewhere=["torch"])


def test_a_large_table_is_never_compiled_whole(monkeypatch):
    pick, sizes = random.Random(1), []
    table = f"TABLE = {[pick.randrange(100) for _ in range(200_000)]}\n"
    monkeypatch.setattr(library_upload, "_syntax_problem", lambda code: sizes.append(len(code)))
    assert read_library_upload(table.encode(), "table.py").modules == ["table"]
    assert max(sizes) < 1000
