"""Tests for running task functions in the sandbox, where every failure becomes an error result."""

from __future__ import annotations

import hashlib
from pathlib import Path
from textwrap import dedent
from typing import Any

import pytest

from pacman_engine.runtime import WASMTIME_VERSION, store
from pymw_bridge.boinc.functions.image import function_image
from pymw_bridge.boinc.functions.run import run_function
from pymw_bridge.boinc.task_documents import WorkunitDocument
from pymw_bridge.codec import ResultDocument
from pymw_bridge.interpreter.constants import FUEL_PER_SECOND


@pytest.fixture(scope="session")
def image() -> Any:
    return function_image(store())


@pytest.fixture
def run(image: Any, tmp_path: Path) -> Any:
    def run(source: str, *args: Any, files: Any = (), progress: Any = None, **fields: Any) -> Any:
        for name, data in dict(files).items():
            (tmp_path / name).write_bytes(data)
        document = WorkunitDocument(
            "f", dedent(source), list(args), image=image.sha256, wasmtime=WASMTIME_VERSION, **fields
        )
        paths = {name: tmp_path / name for name in dict(files)}
        return run_function(image, document, paths, progress=progress)

    return run


def test_a_function_gets_its_arguments_and_files_and_gives_a_value(run: Any) -> None:
    source = """
        import json
        def helper(x):
            return 2 * x
        def f(x, *, more):
            print("hello")
            with open("data.txt") as file:
                return {"twice": helper(x), "file": file.read(), "more": more}
    """
    ran = run(source, 21, files={"data.txt": b"content"}, kwargs={"more": [1.5, None]})
    assert ran.ok, ran.error
    assert ran.value == {"twice": 42, "file": "content", "more": [1.5, None]}
    assert (ran.stdout, ran.stderr) == ("hello\n", "")
    assert ResultDocument.load(ran.dump()) == ran


def test_a_file_of_several_megabytes_arrives_whole(run: Any) -> None:
    data = bytes(range(256)) * 32_000
    source = """
        import hashlib
        def f():
            return hashlib.sha256(open("big", "rb").read()).hexdigest()
    """
    assert run(source, files={"big": data, "empty": b""}).value == hashlib.sha256(data).hexdigest()


def test_an_error_comes_with_the_traceback_of_the_function_alone(run: Any) -> None:
    ran = run("def f(x):\n    return g(x)\n\ndef g(x):\n    return 1 / x\n", 0)
    assert not ran.ok
    assert (ran.error["type"], ran.error["message"]) == ("ZeroDivisionError", "division by zero")
    assert ran.error["traceback"].splitlines()[1] == '  File "/source/task.py", line 2, in f'
    assert "return 1 / x" in ran.error["traceback"]
    assert "guest.py" not in ran.error["traceback"]


@pytest.mark.parametrize(
    ("source", "kind"),
    [
        ("def f(:", "SyntaxError"),
        ("def g(): ...", "AttributeError"),
        ("def f():\n    while True: pass", "OutOfFuel"),
        ("import time\ndef f():\n    time.sleep(1e9)", "OutOfFuel"),
        ("def f():\n    return f()", "RecursionError"),
        ("def f():\n    return bytearray(1 << 30)", "MemoryError"),
        ("def f():\n    keep = []\n    while True: keep.append(bytearray(1 << 20))", "MemoryError"),
        ("import os\ndef f():\n    os._exit(3)", "Trapped"),
        ("import sys\ndef f():\n    sys.exit(3)", "SystemExit"),
        ("def f():\n    return {1, 2}", "TypeError"),
        ("def f():\n    return (1, 2)", "TypeError"),
        ("def f():\n    return float('nan')", "TypeError"),
        ("def f():\n    open('/etc/passwd')", "FileNotFoundError"),
        ("import socket\ndef f():\n    socket.create_connection(('::1', 80))", "PermissionError"),
        ("import numpy\ndef f(): ...", "ModuleNotFoundError"),
        ("def f():\n    raise ValueError(chr(0xD800))", "ValueError"),
    ],
)
def test_a_failure_in_a_function_becomes_an_error_result(run: Any, source: str, kind: str) -> None:
    ran = run(source, fuel=FUEL_PER_SECOND // 10 if kind == "OutOfFuel" else 5 * FUEL_PER_SECOND)
    assert not ran.ok
    assert ran.error["type"] == kind, ran.error
    ran.dump().encode()


@pytest.mark.parametrize(
    "reply", ["'no json'", "'[]'", "'{}'", "'[' * 100_000", "'{\"ok\": NaN}'", "'{\"error\": 7}'"]
)
def test_a_function_that_forges_the_reply_gets_a_bad_reply_error(run: Any, reply: str) -> None:
    source = f"""
        import json
        def f():
            json.dumps = lambda *a, **k: {reply}
    """
    ran = run(source)
    assert not ran.ok
    assert ran.error["type"] == "BadReply"


def test_a_function_reports_its_progress(run: Any) -> None:
    shares: list[float] = []
    source = """
        def f(*, progress):
            for k in range(4):
                progress(k / 4)
            progress(7)
    """
    assert run(source, progress=shares.append).ok
    assert shares == [0, 0.25, 0.5, 0.75]


def test_runs_are_deterministic_and_the_seed_changes_only_random_numbers(
    run: Any,
) -> None:
    source = """
        import os, random, time
        def f():
            lots = [random.random(), time.time(), os.urandom(4).hex()]
            return [*lots, list({"a", "b", "c"}), hash("x")]
    """
    first, second, other = (run(source, seed=seed) for seed in ("", "", "aa"))
    assert first.ok, first.error
    assert first.value == second.value
    assert other.value[0] != first.value[0]
    assert other.value[3:] == first.value[3:]


def test_long_output_is_truncated_in_the_middle(run: Any) -> None:
    ran = run("def f():\n    for n in range(40_000): print(n)")
    assert ran.stdout.startswith("0\n1\n")
    assert ran.stdout.endswith("39999\n")
    assert "left out" in ran.stdout
    assert len(ran.stdout) < 70_000


def test_no_state_leaks_from_one_function_to_the_next(run: Any) -> None:
    leave = "import random\ndef f():\n    random.left = 1\n    open('left', 'w').close()"
    look = "import os, random\ndef f():\n    return [hasattr(random, 'left'), os.listdir()]"
    assert run(leave).ok
    assert run(look).value == [False, []]
