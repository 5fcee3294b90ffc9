"""Tests that hints name the real cause: pasted text, the Python version or another framework."""

from __future__ import annotations

import pytest

from pacman_engine.cli.local.report import print_fault
from pacman_engine.teams.diagnosis.hint_codes import MAX_HINT_LENGTH, HintCode, parse_hint
from pacman_engine.teams.diagnosis.hints import hint_for
from pacman_engine.teams.diagnosis.newer_python import SANDBOX_PYTHON
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.interface import TeamFault
from pacman_engine.teams.runners.inprocess import InProcessTeam
from pacman_engine.teams.runners.wasm import WasmTeam
from pacman_engine.teams.upload.archive import ArchiveError, read_upload
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pacman_engine.teams.upload.errors import quote_names
from pymw_bridge.interpreter.guest_thread import in_guest_thread
from tests.pacman_engine.teams.conftest import PREAMBLE, assert_hint, fault_of, setup
from tests.timeouts import LONG_TIMEOUT


def team_of(source, files=None):
    texts = {"myTeam.py": source, **(files or {})}
    return TeamArchive({name: text.encode() for name, text in texts.items()}, "myTeam.py")


def load_fault(source, files=None):
    team = InProcessTeam(team_of(source, files), setup())
    try:
        return fault_of(lambda: team.load(LONG_TIMEOUT))
    finally:
        team.close()


def hint(source, files=None):
    return hint_for(load_fault(source, files))


PASTED = {
    "ordinary text": [
        *("This version calls `get_legal_actions` only once.", "Here's the fixed agent:"),
        *("Sure!", "Explanation:", "**Key changes:**", "- `choose`: picks the nearest food", "---"),
        *("1. It avoids ghosts", "If you want, I can add a search.", "Use `x`."),
        *("    Hope it helps!", "In this version:"),
        *("find the nearest food", "The agent calls choose() once", "这是修改后的代码。"),
        *("print the result to see it.", "It\u2019s faster now", "✅ Fixed the bug"),
    ],
    "code fence": ["```python", "```", "x = (1,\n```"],
    "notebook": [
        *("!pip install numpy", "%%writefile myTeam.py", "%matplotlib inline", "%time f()"),
        *("get_ipython().system('ls')", "from google.colab import drive\ndrive.mount('a')"),
    ],
    "terminal command": ["pip install numpy", "$ python capture.py", "python capture.py -r myTeam"],
    "merge conflict": [
        "<<<<<<< HEAD\nx = 1\n=======\nx = 2\n>>>>>>> 3f2bc04",
        "def f():\n=======\n    pass",
        "x = [\n<<<<<<< HEAD\n    f(1,\n=======\n    f(2,\n>>>>>>> main\n    3)]",
    ],
    "HTML": [
        *("if 1 &lt; 2: pass", "x = &quot;a&quot;", "print(&#39;a&#39;)", "x = 1 &gt; 2"),
        *("def f() -&gt; int: pass", "x = 1<br>", '<pre class="code">x = 1'),
    ],
    "prompt": [">>> x = 1", "In [3]: x = 1 2"],
    "diff": ["@@ -1,2 +1,3 @@", "+import math"],
    "line number": ["12  import math"],
    "label": ["python", "Copy code"],
    "U+00A0": ["if True:\n\xa0\xa0x = 1"],
    "U+200B": ["x\u200b = 1"],
    "tabs and spaces": ["if True:\n    x = 1\n\ty = 2", "if True:\n\tx = 1\n    y = 2"],
}  # fmt: skip


@pytest.mark.parametrize(
    ("name", "text"), [(name, text) for name, texts in PASTED.items() for text in texts]
)
def test_pasted_text_is_named(name, text):
    output = hint(f"import os\n{text}\n")
    code = "mixed-indentation" if name == "tabs and spaces" else "pasted-text"
    assert_hint(output, f"{code} {name}")
    assert "Python 2" not in output


@pytest.mark.parametrize(
    "source",
    [
        *("retrun best", "Return best", "Else:", "Class Agent:", "else if x:", "x = [1 2]"),
        *("for food in food list:", "if ghost near and food left:", "def choose action(self):"),
        *("From util import Counter", "x = 'a &lt; b' 1", "f(a b)  # This is a comment."),
        *("x = (1\n% 2", "Directions.", "Agent agent = Agent()", "x = f'{y'", "x = f'{y['a'}'"),
        *('"""\n```\n"""\nx = = 1', "eval('This is not code.')", "file.read()", "python.x"),
        *("def f(a: int = Missing): pass", "return a, b, c)", "except (KeyError, OSError, E"),
    ],
)  # fmt: skip
def test_a_typo_is_not_blamed_on_pasting_or_on_a_python_version(source):
    output = hint(source)
    assert parse_hint(output).code is not HintCode.PASTED_TEXT
    assert not [word for word in ("Python 2", "Python 3") if word in output]


def sandbox_fault(image, source):
    def load():
        team = WasmTeam(image, team_of(source), setup())
        try:
            return fault_of(lambda: team.load(LONG_TIMEOUT))
        finally:
            team.close()

    return in_guest_thread(load)


@pytest.mark.parametrize(
    "source",
    [
        *("lazy import json", "lazy from math import inf", "x = [*row for row in ([1], [2])]"),
        *("x = {**one for one in [{}]}", "x = frozendict(a=1)", "MISSING = sentinel('MISSING')"),
        *("import math.integer", "from math.integer import gcd", "import math\nmath.fmax(1, 2)"),
        "from re import prefixmatch\nprefixmatch('a', 'a')",
    ],
)
def test_code_for_a_newer_python_gets_a_hint_with_both_versions(runtime_image, source):
    exec(source, {})  # It works on the Python that students have.
    output = hint_for(sandbox_fault(runtime_image, source))
    assert_hint(output, "needs-newer-python Python 3.15")
    assert "Python 3.14" in output


@pytest.mark.parametrize("source", ["x = sentinel", "lazy = = 1", "import math\nmath.maximum"])
def test_other_mistakes_are_not_blamed_on_the_sandboxs_python(runtime_image, source):
    assert "Python 3.15" not in hint_for(sandbox_fault(runtime_image, source))


def test_the_sandbox_version_in_hints_is_that_of_the_image(runtime_image):
    fault = sandbox_fault(runtime_image, "import sys\nraise Exception(sys.version_info[:2])")
    assert str(SANDBOX_PYTHON) in fault.message


@pytest.mark.parametrize(
    "source",
    [
        '"""We used to\n\nprint reasons\n"""',
        "x = '''\nraise E, 1\nexec 'a'\n'''",
        "x = 'a\\\nprint b'",
        "x = (\n    print if a else b\n)",
        "try: pass\nexcept KeyError, ValueError: pass",
    ],
)
def test_a_file_that_compiles_in_the_sandbox_gets_no_python_2_note(source):
    assert team_of(source).notes == ()


def test_a_sentence_that_starts_with_print_gets_no_python_2_note():
    assert team_of("print the result to see it").notes == ()
    assert team_of("print a if b else c").notes


def test_python_2_is_noted_only_in_files_that_the_agent_runs():
    files = dict.fromkeys(("util.py", "plans.py", "old.py"), '"""\nprint a\n"""\rprint "b"')
    (note,) = team_of("import util, plans", files).notes
    assert "plans.py, line 4" in note


BASE = "class Agent:\n    def start(self): return self.board.layout\n"


@pytest.mark.parametrize(
    ("use", "files"),
    [
        ("class Mine(Agent): pass\nMine()", {}),
        ("Agent().start()", {"pacai/agents/base.py": BASE}),
        ("Agent().getFood()", {"pacai/agents/base.py": BASE}),
        ("Agent()", {"pacai/agents/base.py": "import absent\nAgent = absent.Agent"}),
    ],
)
def test_an_agent_for_another_framework_gets_a_porting_hint(use, files):
    output = hint(f"from pacai.agents.base import Agent\n{use}", files)
    assert_hint(output, "other-framework pacai")


def test_an_unused_copy_of_another_framework_is_not_blamed():
    assert "pacai" not in hint("None.x", {"pacai/agents/base.py": BASE})


@pytest.mark.parametrize("prefix", ["12  ", "+", "    ", ">>> "])
def test_a_rejection_points_to_a_create_team_line_with_a_stray_prefix(prefix):
    source = "".join(prefix + line for line in PREAMBLE.splitlines(keepends=True))
    with pytest.raises(ArchiveError, match="line 3"):
        read_upload(source.encode(), "myTeam.py")


@pytest.mark.parametrize("pattern", ["{0}/{1}.png", "{1}/{0}.png", "{0}/{1}/{0}.png"])
def test_long_names_stay_distinct_and_short(pattern):
    names = quote_names([pattern.format("folder" * 500, part) for part in ("a", "b1", "b2")])
    assert len(set(names)) == 3
    assert all(len(name) < 150 and name.endswith(".png'") for name in names)


def test_a_frame_outside_the_submission_is_not_shown_as_one_of_its_files(capsys):
    fault = load_fault("import random\nrandom.choice([])")
    document = {"kind": "load", "message": "", "hint": "", "traceback": fault.traceback}
    print_fault("The team", document)
    output = capsys.readouterr().out
    assert "myTeam.py, line 2" in output
    assert "random.py" not in output


def test_a_hint_always_fits_into_a_result():
    missing = tuple(
        {"module": f"module{n}" * 9, "file": "a.py", "line": 1, "used_in": "", "used_line": 0}
        for n in range(20)
    )
    fault = TeamFault(FaultKind.LOAD, "x", error="ModuleNotFoundError", module="a", missing=missing)
    assert len(hint_for(fault)) == MAX_HINT_LENGTH
    assert_hint(hint_for(fault), "missing-module")


def test_ctrl_c_shows_where_an_agent_was_stuck_even_after_its_time_is_up():
    team = InProcessTeam(team_of("import time\ntime.sleep(0.02)\nraise KeyboardInterrupt"), setup())
    try:
        fault = fault_of(lambda: team.load(0.001))
    finally:
        team.close()
    assert (fault.error, fault.traceback[-1]["line"]) == ("KeyboardInterrupt", 3)
