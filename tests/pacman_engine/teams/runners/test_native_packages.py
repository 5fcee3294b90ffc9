"""Tests for teams that import the operator's packages, with small stand-ins for real ones."""

from __future__ import annotations

import pytest

from pacman_engine.teams.diagnosis.hints import hint_for
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.runners.native_packages import PACKAGES, modules_to_import
from tests.native_packages import write_packages
from tests.pacman_engine.teams.conftest import (
    PREAMBLE,
    archive_of,
    assert_hint,
    fault_of,
    observation,
)
from tests.timeouts import LONG_TIMEOUT

pytestmark = pytest.mark.system

SLOW = "import time\nwhile time.process_time() < {}: pass\nword = 'North'"
FILES = {
    "slow/__init__.py": SLOW.format(1.5),
    "slow/layers.py": SLOW.format(3),
    "quick/__init__.py": "word = 'North'",
    **{f"quick/broken{n}.py": "import absent" for n in range(9)},
    "later.py": "word = 'North'",
    "crashing.py": "import os; os._exit(3)",
    "tensorflow/__init__.py": "import os; os.abort()",
}


@pytest.fixture(autouse=True)
def packages(tmp_path, monkeypatch):
    monkeypatch.setenv(PACKAGES, str(write_packages(tmp_path, FILES)))
    return tmp_path


def team_with(imports, action="'North'"):
    return archive_of(f"{imports}\n{PREAMBLE}def attack(agent, state): return {action}")


@pytest.mark.parametrize(
    ("files", "modules"),
    [
        ({"myTeam.py": "import os, absent"}, []),
        ({"myTeam.py": "from slow import layers as x"}, ["slow", "slow.layers"]),
        ({"myTeam.py": "def f():\r\n\timport quick"}, ["quick"]),
        ({"myTeam.py": "import model", "model.py": "import quick"}, ["quick"]),
        ({"myTeam.py": "import importlib\nimportlib.import_module('quick')"}, ["quick"]),
        ({"myTeam.py": "# import quick", "train.py": "import slow"}, []),
        ({"myTeam.py": "import quick", "quick.py": ""}, []),
        ({"myTeam.py": "import quick.__main__, tensorflow"}, ["quick"]),
    ],
)
def test_only_packages_that_the_agent_can_reach_are_imported_for_it(packages, files, modules):
    encoded = {name: text.encode() for name, text in files.items()}
    assert modules_to_import(encoded, "myTeam.py", packages) == modules


@pytest.mark.parametrize("name", [b"\x02csklearn.tree\nTree\n", b"\x04\x8c\x0csklearn.tree\x94"])
def test_the_package_of_a_pickled_model_is_imported_too(packages, name):
    write_packages(packages, {"sklearn/__init__.py": ""})
    files = {"myTeam.py": b"import pickle", "model.pkl": b"\x80" + name, "notes.txt": b"torch.nn"}
    assert modules_to_import(files, "myTeam.py", packages) == ["sklearn", "sklearn.tree"]


@pytest.mark.parametrize("named", [199, 200, 201])
def test_at_most_200_modules_are_imported_for_a_team(packages, named):
    modules = ["quick", *(f"quick.part{n}" for n in range(1, named))]
    files = {"myTeam.py": "".join(f"import {module}\n" for module in modules).encode()}
    assert modules_to_import(files, "myTeam.py", packages) == modules[:200]


def test_importing_a_package_uses_no_start_up_time(play):
    team = play.open(team_with("from slow import layers\nlayers.word"))
    assert team.load(1.0) < 1.0


def test_a_teams_own_slow_module_still_uses_start_up_time(play):
    team = play.open(archive_of("import own\nown.word", own__py=SLOW.format(9)))
    assert fault_of(lambda: team.load(1.0)).kind is FaultKind.LOAD


@pytest.mark.parametrize(
    "imports",
    [
        "def train():\n    import crashing\nimport quick",
        "import quick\nimport quick.broken0 as unused",
        "import quick\ndef train():\n    import " + ", ".join(f"quick.broken{n}" for n in range(9)),
        "import quick, tensorflow as tf",
        "try:\n    import tensorflow\nexcept ImportError:\n    import quick",
    ],
)
def test_a_package_that_fails_costs_nothing_if_the_team_does_without_it(play, imports):
    team = play.ready(team_with(imports, "quick.word"))
    assert team.act(0, observation(), LONG_TIMEOUT)[0] == "North"


def test_the_imports_after_a_failed_one_are_still_free(play):
    team = play.open(team_with("def train():\n    import crashing\nimport slow\nslow.word"))
    assert team.load(1.0) < 1.0


@pytest.mark.parametrize(("failures", "imported"), [(3, "quick later"), (4, "quick")])
def test_the_fourth_failed_import_leaves_the_later_ones_to_the_team(play, failures, imported):
    broken = ", ".join(f"quick.broken{n}" for n in range(failures))
    source = f"""
import sys
def train():
    import {broken}, later
assert [name for name in ('quick', 'later') if name in sys.modules] == {imported.split()}
"""
    team = play.ready(team_with(source, "__import__('later').word"))
    assert team.act(0, observation(), LONG_TIMEOUT)[0] == "North"


def test_a_team_cannot_void_a_match_by_importing_a_package_that_crashes(play):
    team = play.open(team_with("import crashing"))
    assert fault_of(lambda: team.load(LONG_TIMEOUT)).kind is FaultKind.EXIT


@pytest.mark.parametrize(
    ("package", "hint"),
    [("tensorflow", "unsupported-package threads"), ("scipy", "missing-module NATIVE_PACKAGES")],
)
def test_the_hint_says_why_a_package_is_unavailable(play, package, hint):
    team = play.open(team_with(f"import {package}", f"{package}.word"))
    assert_hint(hint_for(fault_of(lambda: team.load(LONG_TIMEOUT))), hint)


def test_anonymous_memory_can_still_be_mapped(play):
    body = "import mmap\nm = mmap.mmap(-1, 5)\nm.write(b'North')\nreturn m[:].decode()"
    assert play.move(body) == "North"
