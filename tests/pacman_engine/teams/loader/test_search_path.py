"""Tests that in every backend an agent finds its files and modules as it would when run locally."""

from __future__ import annotations

import json
import os
import sys

import pytest

from pacman_engine.teams.backends import BACKENDS, opener
from pacman_engine.teams.interface import TeamFault
from pacman_engine.teams.upload.archive import TeamArchive
from pymw_bridge.interpreter.guest_thread import in_guest_thread
from tests.pacman_engine.teams.conftest import setup
from tests.timeouts import LONG_TIMEOUT

MAIN = """
import json, os, sys
def text(path):
    with open(path) as file: return file.read()
def write(text, path, mode):
    with open(path, mode) as file: file.write(text)
def createTeam(first, second, isRed): pass
def told():
    {body}
print(json.dumps(told()))
"""
HELPER = "WORD = 'helped'\ndef fail(): 1 / 0\n"
CASES = {
    "data beside the main file": (
        "src/myTeam.py",
        "return text('w.txt'), sorted(n for n in os.listdir() if '.' in n)",
        {"src/w.txt": "W", "README.md": ""},
        ["W", ["myTeam.py", "w.txt"]],
    ),
    "a module beside the main file, which is first on the path": (
        "a/b/myTeam.py",
        "import tables; return tables.T, sys.path[0] == os.getcwd()",
        {"a/b/tables.py": "T = 1", "tables.py": "T = 2"},
        [1, True],
    ),
    "modules of the contest and the library": (
        "src/myTeam.py",
        "import random, game, queue; return hasattr(random, 'choice'), hasattr(queue, 'Queue')",
        {"src/random.py": "1 / 0", "src/game.py": "1 / 0", "queue.py": "1 / 0"},
        [True, True],
    ),
    "paths from the top of the archive": (
        "src/myTeam.py",
        "paths = 'src/w.txt', './data/d.txt', 'both/t.txt', 'both/b.txt'\n"
        "    return [text(path) for path in paths]",
        {"src/w.txt": "W", "data/d.txt": "D", "both/t.txt": "T", "both/b.txt": "top",
         "src/both/b.txt": "src"},
        ["W", "D", "T", "src"],
    ),
    "one file by two paths": (
        "src/myTeam.py",
        "write('N', 'data/new', 'w'); write('!', 'src/w.txt', 'a')\n    "
        "times = sum('new' in names for *_, names in os.walk('..'))\n"
        "    return text('../data/new'), text('w.txt'), times",
        {"src/w.txt": "W", "data/d.txt": "D"},
        ["N", "W!", 1],
    ),
    "a package with its folder's name": (
        "myTeam.py",
        "from team.plans import WORD; import team.plans as p; from team import START, deep;"
        "from team.deep.more import M; return WORD, p.__name__, START, deep.__name__, M",
        {"plans.py": HELPER, "__init__.py": "START = 3",
         "deep/more.py": "from ..plans import WORD as M"},
        ["helped", "team.plans", 3, "team.deep", "helped"],
    ),
    "a folder without an __init__.py by its name": (
        "myTeam.py", "import team.plans; return team.plans.WORD", {"plans.py": HELPER}, "helped",
    ),
    "a folder with the name of the main file": (
        "myTeam.py",
        "from myTeam.plans import WORD; import myTeam; return WORD, myTeam.told.__name__",
        {"plans.py": HELPER, "__init__.py": ""},
        ["helped", "told"],
    ),
    "such a folder beside other files": (
        "team/team.py",
        "from team.plans import WORD; return WORD",
        {"team/plans.py": HELPER, "team/__init__.py": "", "README.md": ""},
        "helped",
    ),
    "a package beside other files": (
        "team/myTeam.py",
        "from team.plans import WORD; return WORD",
        {"team/plans.py": HELPER, "team/__init__.py": "", "README.md": ""},
        "helped",
    ),
    "what only an own file with the name of a known module has": (
        "src/myTeam.py",
        "import random, util; from statistics import Moves; from queue import Queue\n"
        "    return random.luck(), random.choice([3]), Moves.made, Queue().push(1), util.best([4])",
        {"src/random.py": "from random import choice\ndef luck(): return choice([2])",
         "statistics.py": "class Moves:\n    made = 0",
         "src/queue.py": "class Queue:\n    def push(self, item): return 'mine'",
         "util.py": "class Counter: pass\ndef best(values): return max(values)"},
        [2, 3, 0, "mine", 4],
    ),
    "the contest's own classes, whatever a copy of these has beside them": (
        "myTeam.py",
        "import captureAgents, util; from util import Counter, best\n"
        "    return best(1), Counter is util.Counter is captureAgents.util.Counter",
        {"util.py": "class Counter: pass\ndef best(value): return value"},
        [1, True],
    ),
    "files beside each other by a dot": (
        "team/myTeam.py",
        "from .plans import WORD; from . import plans; from ..more import M; import plans as p\n"
        "    return WORD, plans is p, M",
        {"team/plans.py": "from .helper import WORD", "team/helper.py": HELPER, "more.py": "M = 1"},
        ["helped", True, 1],
    ),
    "classes by the names that they had where they were saved": (
        "myTeam.py",
        "import pickle; from pathlib import Path; names = 'main.pkl', 'module.pkl'\n"
        "    return [pickle.loads(Path(name).read_bytes()).__name__ for name in names]",
        {"main.pkl": "c__main__\nTable\n.", "module.pkl": "ctraining.learning\nTable\n.",
         "learning.py": "class Table: pass"},
        ["Table", "Table"],
    ),
    "a folder with the name of a known module": (
        "myTeam.py",
        "from util.helpers import WORD; import util.helpers as h; from util import Counter, helpers"
        "\n    return WORD, h is helpers, len(Counter())",
        {"util/helpers.py": "from .more import WORD", "util/more.py": HELPER},
        ["helped", True, 0],
    ),
    "paths from further up, and those of Windows": (
        "myTeam.py",
        "return text('teams/mine/data/d.txt'), text('data\\\\d.txt')",
        {"data/d.txt": "D"},
        ["D", "D"],
    ),
}  # fmt: skip


@pytest.fixture(autouse=True)
def _allowed(monkeypatch):
    monkeypatch.setenv("ALLOW_LIGHT_ISOLATION", "1")


def loaded(backend, main, source, files):
    """Load a team and return its stdout and its fault, which is None if loading succeeded."""
    texts = {main: source, **files}
    archive = TeamArchive({name: text.encode() for name, text in texts.items()}, main)

    def load():
        team, fault = opener(backend, archive)(setup()), None
        try:
            team.load(LONG_TIMEOUT)
        except TeamFault as error:
            fault = error
        finally:
            team.close()
        return team.output().stdout, fault

    return in_guest_thread(load)


@pytest.mark.parametrize("backend", BACKENDS)
def test_files_and_modules_are_found_as_in_a_local_run(backend):
    before = os.getcwd(), sys.path[:], sys.meta_path[:]
    for name, (main, body, files, expected) in CASES.items():
        printed, fault = loaded(backend, main, MAIN.format(body=body), files)
        assert fault is None, f"{name}: {fault}"
        assert json.loads(printed) == expected, name
    assert before == (os.getcwd(), sys.path, sys.meta_path)
    assert "team" not in sys.modules


@pytest.mark.parametrize("backend", BACKENDS)
def test_a_nonexistent_module_is_reported_as_missing(backend):
    for source, module in (
        ("import numpy.plans; numpy.plans", "numpy"),
        ("from team import plans, nowhere; nowhere", "team"),
        ("import team; team", "team"),
    ):
        _, fault = loaded(backend, "myTeam.py", source, {"plans.py": HELPER})
        assert (fault.error, fault.module) == ("ModuleNotFoundError", module)


@pytest.mark.parametrize("backend", BACKENDS)
def test_tracebacks_use_archive_paths_regardless_of_the_import_path(backend):
    source = "import sys\nsys.path.append('lib')\nimport helper\nhelper.fail()"
    _, fault = loaded(backend, "src/myTeam.py", source, {"lib/helper.py": HELPER})
    assert [frame["file"] for frame in fault.traceback] == ["src/myTeam.py", "lib/helper.py"]
