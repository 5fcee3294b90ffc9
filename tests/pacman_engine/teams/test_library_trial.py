"""Tests that an accepted library can be imported, with real packages too."""

import json
import random
import re
import subprocess
from contextlib import nullcontext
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
    (note,) = try_imports(library(first="", second=source, third=""), runtime_image, startup=0.5)
    assert re.search(message, note)
    with pytest.raises(ArchiveError, match=message):
        try_imports(library(second=source), runtime_image)


@pytest.mark.parametrize(("inner", "is_usable"), [(b"", True), (b"1 / 0", False)])
def test_a_plain_folder_counts_only_if_one_of_its_modules_works(runtime_image, inner, is_usable):
    found = Library({"script.py": b"1 / 0", "tools/a.py": b"1 / 0", "tools/deep/b.py": inner})
    with nullcontext() if is_usable else pytest.raises(ArchiveError, match="import script"):
        assert len(try_imports(found, runtime_image)) == 1


def test_a_slow_import_within_the_start_up_limit_gets_a_note(runtime_image, monkeypatch):
    monkeypatch.setattr(library_trial, "MIN_IMPORT_SECONDS", 0.1)
    slow = "import time\nend = time.time() + 0.2\nwhile time.time() < end: sum(range(999))"
    (note,) = try_imports(library(slow=slow), runtime_image, startup=0.4)
    assert "start-up" in note


def test_many_endless_scripts_do_not_make_the_trial_endless(runtime_image, monkeypatch):
    monkeypatch.setattr(library_trial, "MIN_IMPORT_SECONDS", 0.1)
    scripts = {f"script{number}": "while True: pass" for number in range(9)}
    *failures, untried = try_imports(library(**scripts, tools=""), runtime_image)
    assert (len(failures), "script2" in untried) == (2, True)


def test_a_library_whose_trial_cannot_finish_is_accepted_with_a_note(monkeypatch):
    run = subprocess.run

    def without_trial(command, **details):
        if json.loads(details["input"].partition(b"\n")[0])[1] is not None:
            raise subprocess.TimeoutExpired(command, 1)
        return run(command, **details)

    monkeypatch.setattr(subprocess, "run", without_trial)
    found, (note,) = read_and_try(b"x = 1", "tools.py", startup=15, elsewhere=())
    assert (found.modules, "could not finish" in note) == (["tools"], True)


@pytest.mark.parametrize(("answer", "count"), [(True, 0), (None, 0), (False, 1)])
def test_a_large_module_never_stops_the_library(monkeypatch, answer, count):
    monkeypatch.setattr(library_upload, "compiles_in_sandbox", lambda source: answer)
    read_library_upload(b"x = y\n" * 100_000, "large.py", notes := [])
    assert len(notes) == count


def test_a_dependency_that_only_some_code_needs_gets_a_note(runtime_image):
    plots = library(plots="import matplotlib\ndef show():\n    matplotlib.show()")
    (note,) = try_imports(plots, runtime_image)
    assert "matplotlib" in note


def test_a_package_that_teams_get_elsewhere_stops_only_its_users_trial(runtime_image):
    needs = "import torch\ntorch.zeros(1)"
    assert len(try_imports(library(a=needs, b=""), runtime_image, elsewhere=["torch"])) == 1
    notes = try_imports(library(a=needs, b="1 / 0"), runtime_image, elsewhere=["torch"])
    assert ["import b" in notes[0], "torch" in notes[1]] == [True, True]


def test_a_large_table_is_never_compiled_whole(monkeypatch):
    pick, sizes = random.Random(1), []
    table = f"TABLE = {[pick.randrange(100) for _ in range(200_000)]}\n"
    monkeypatch.setattr(library_upload, "_syntax_problem", lambda code: sizes.append(len(code)))
    assert read_library_upload(table.encode(), "table.py").modules == ["table"]
    assert max(sizes) < 1000
