"""Tests that a missing module is tolerated if the team never uses it, and reported otherwise."""

from __future__ import annotations

import pytest

from pacman_engine.teams.backends import BACKENDS
from tests.pacman_engine.teams.loader.test_search_path import loaded

END = "\ndef createTeam(first, second, isRed): pass\nprint('loaded')\n"
UNUSED = {
    "a package": "import torch",
    "some of them in a line": "import os, torch, scipy.stats as st, random",
    "a part of a package": "import torch.nn as nn\nfrom torch.nn import functional as F",
    "many names": "from sklearn.preprocessing import (\n    Normalizer,\n    StandardScaler,\n)",
    "all names": "from util import *\nfrom tkinter import *\nprint(nearestPoint, sorted)",
    "what an editor suggested": "from turtle import distance, pos\n"
    "def near(a, b):\n    distance = abs(a - b)\n    pos = distance\n    return pos\nnear(1, 2)",
    "a name that a package does not have": "from collections import Iterable",
    "a name that a module does not have": "from time import clock\n"
    "from contest.util import nearestPont",
    "a file that was not packed": "import plans\nfrom helpers import Plan",
    "a misspelt module of the contest": "from contest.utils import nearestPoint",
    "an import in a function": "def f():\n    import numpy as np\n    return 1\nf()",
    "annotations": "import numpy as np\nfrom typing import List, Optional\n"
    "table: np.ndarray = None\nclass Agent:\n    size: 'np.int64' = 1\n"
    "    def see(self, a: np.ndarray, b: Optional[np.int64], *c: List[np.int8])"
    "-> np.ndarray | None:\n"
    "        d: np.ndarray = 1\n        return d\nAgent().see(1, 2)",
    "a function that nobody calls": "from matplotlib import pyplot as plt\n"
    "def plot(scores):\n    plt.plot(scores)\n    plot(scores)",
    "a method that nobody calls": "import matplotlib.pyplot as plt\nclass Agent:\n"
    "    def show(self):\n        plt.plot(self.scores)\n        plt.show()\nAgent()",
    "functions that only call each other": "import numpy as np\n"
    "def train():\n    step()\ndef step():\n    np.ones(3)\n    train()",
    "training from the command line": "import pandas as pd\ndef train():\n    pd.read_csv('x')\n"
    "if __name__ == '__main__':\n    train()\n    print(pd)",
    "what is switched off": "import matplotlib.pyplot as plt\nDEBUG = False\n"
    "if DEBUG:\n    plt.show()\nif 1 and DEBUG:\n    plt.show()",
    "types for an editor": "import torch\nfrom typing import TYPE_CHECKING\n"
    "if TYPE_CHECKING:\n    T = torch.Tensor",
    "a network that was given up": "import torch.nn as nn\nclass Net(nn.Module):\n"
    "    def __init__(self):\n        super().__init__()\n        self.a = nn.Linear(1, 1)\n"
    "    def forward(self, x):\n        return self.a(x)",
}
NEEDED = {
    "a call": ("import numpy as np\nprint(np.zeros(3))", 3),
    "a function that is called": ("import numpy as np\ndef f():\n    np.ones(1)\nf()", 4),
    "a function that is handed on": ("import numpy as np\ndef f():\n    np.ones(1)\nmap(f, [])", 4),
    "a method that the contest calls": (
        "import numpy as np\nfrom captureAgents import CaptureAgent\nclass A(CaptureAgent):\n"
        "    def chooseAction(self, state):\n        return np.random.choice(['Stop'])", 6,
    ),
    "a method that the library calls": (
        "import numpy as np\nimport threading\nclass A(threading.Thread):\n"
        "    def run(self):\n        np.ones(1)\nA()", 6,
    ),
    "a function found by a name": (
        "import numpy as np\ndef on_red():\n    np.ones(1)\nglobals()['on_' + 'red']", 4,
    ),
    "a method found by a name": (
        "import numpy as np\nclass A:\n    def on_red(self):\n        np.ones(1)\n"
        "getattr(A(), 'on_' + 'red')", 5,
    ),
    "a default": ("import numpy as np\ndef f(x=np.inf): pass", 3),
    "a decorator": ("import numba\n@numba.njit\ndef f(x): pass", 3),
    "a base of a class that is used": (
        "import torch.nn as nn\nclass Net(nn.Module):\n    pass\nNet()", 3,
    ),
    "all names, one of which is nobody's": ("from numpy import *\nprint(zeros(3))", 3),
    "a switch that is turned": (
        "import torch\nDEBUG = False\ndef on():\n    global DEBUG\n    DEBUG = True\non()\n"
        "if DEBUG:\n    torch.ones(1)", 9,
    ),
    "an import in a function that uses it": (
        "def f():\n    import numpy as np\n    np.ones(1)\nf()", 4,
    ),
}  # fmt: skip


@pytest.fixture(autouse=True)
def _allowed(light_isolation):
    pass


@pytest.mark.parametrize("kind", UNUSED)
def test_an_import_that_nothing_uses_may_fail(kind):
    printed, fault = loaded("none", "myTeam.py", UNUSED[kind] + END, {})
    assert fault is None, fault
    assert "loaded" in printed


@pytest.mark.parametrize("kind", NEEDED)
def test_a_needed_import_is_reported_with_the_line_that_uses_it(kind):
    source, line = NEEDED[kind]
    _, fault = loaded("none", "myTeam.py", f"import os\n{source}{END}", {})
    assert fault.error == "ModuleNotFoundError"
    assert [each["used_line"] for each in fault.missing] == [line]


def test_guarded_imports_still_see_the_module_as_missing():
    source = "try:\n    import numpy as np\nexcept ImportError:\n    np = None\nprint(np)"
    guarded = (
        "import contextlib\nwith contextlib.suppress(ImportError):\n    import torch\n    1 / 0"
    )
    late = "from importlib.util import find_spec\nimport torch\nprint(find_spec('scipy'))"
    for text in (source, guarded, late):
        printed, fault = loaded("none", "myTeam.py", text + END, {})
        assert (fault, printed[-7:]) == (None, "loaded\n")
        assert printed.startswith("None") or text is guarded


FILES = {
    "old/trained.py": "import numpy as np\nnp.ones(3)",
    "myUtils.py": "import numpy as np\nimport scipy\nfrom plots import draw\ndef near(a): return a",
    "plots.py": "from matplotlib import pyplot\ndef draw(x): pyplot.plot(x)",
    "tables.py": "import numpy as np\nT = 1",
}


def test_imports_in_unreachable_code_are_not_required():
    source = "import numpy as np\nimport myUtils\nprint(myUtils.near(1))"
    printed, fault = loaded("none", "src/myTeam.py", source + END, FILES)
    assert (fault, printed) == (None, "1\nloaded\n")


@pytest.mark.parametrize(
    "source",
    ["from tables import np\nnp.ones(3)", "import tables as t\nt.np.ones(3)",
     "from tables import *\nprint(T, np.ones(3))"],
)  # fmt: skip
def test_another_file_may_need_what_a_file_imports(source):
    _, fault = loaded("none", "myTeam.py", source + END, FILES)
    assert [(m["module"], m["file"], m["used_in"]) for m in fault.missing] == [
        ("numpy", "tables.py", "myTeam.py")
    ]


def test_all_missing_modules_are_reported_together_with_their_lines():
    source = (
        "import scipy.stats as st, plans\nfrom helpers import near\nnear(st, plans)\nimport tools"
    )
    files = {"tools.py": "import torch\ntorch.ones(1)"}
    _, fault = loaded("none", "myTeam.py", source + END, files)
    assert [(m["module"], m["file"], m["line"], m["used_line"]) for m in fault.missing] == [
        ("scipy", "myTeam.py", 1, 3),
        ("plans", "myTeam.py", 1, 3),
        ("helpers", "myTeam.py", 2, 3),
        ("torch", "tools.py", 1, 2),
    ]


def test_dynamic_use_of_a_stubbed_module_reports_the_missing_module():
    source = "import numpy as np\ndef f():\n    np.ones(3)\neval(chr(102) + '()')"
    _, fault = loaded("none", "myTeam.py", source + END, {})
    assert (fault.error, fault.module) == ("ModuleNotFoundError", "numpy")
    assert "numpy.ones cannot be used" in fault.message
    assert fault.traceback[-1]["line"] == 3


@pytest.mark.parametrize(
    "line",
    ["from contest.distance_calculator import Measure", "from distanceCalculator import Measure",
     "from contest.distanceCalculator import (\n    Measure)"],
)  # fmt: skip
def test_an_api_module_is_reported_under_the_name_the_student_used(line):
    name = line.split()[1]
    _, fault = loaded("none", "myTeam.py", f"{line}\nMeasure()", {})
    assert fault.module == name
    assert fault.message.startswith(f"ImportError: cannot import name 'Measure' from '{name}'")


@pytest.mark.parametrize("backend", BACKENDS)
def test_every_backend_tolerates_the_same_unused_imports(backend):
    source = "import numpy as np\nimport torch.nn as nn\nfrom time import clock\n"
    source += "class Net(nn.Module):\n    def go(self, a: np.ndarray | None): pass"
    printed, fault = loaded(backend, "myTeam.py", source + END, {})
    assert (fault, printed[-7:]) == (None, "loaded\n")


@pytest.mark.parametrize("use", ["", "distance()"], ids=["idle", "needed"])
def test_a_module_with_a_missing_dependency_counts_as_missing(use, tmp_path, monkeypatch):
    """An example is `turtle` on a server whose Python has no tkinter."""
    (tmp_path / "tortoise.py").write_text("import no_screen")
    monkeypatch.syspath_prepend(tmp_path)
    printed, fault = loaded("none", "myTeam.py", f"from tortoise import distance\n{use}{END}", {})
    if use:
        assert fault.module == "no_screen"
    else:
        assert (printed, fault) == ("loaded\n", None)


@pytest.mark.parametrize("backend", BACKENDS)
def test_a_teams_own_module_is_never_replaced_by_a_stub(backend):
    helper = {"helper.py": "import torch\ntorch.load()"}
    _, fault = loaded(backend, "myTeam.py", f"import helper{END}", helper)
    assert fault.module == "torch"
