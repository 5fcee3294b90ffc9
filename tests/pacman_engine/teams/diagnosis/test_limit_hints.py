"""Tests that a team which reaches one of our limits is told which, on both isolated backends."""

from __future__ import annotations

import ast
from contextlib import closing
from pathlib import Path

import pytest

from pacman_engine.teams.diagnosis.hints import hint_for
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.runners.native_packages import PACKAGES
from pacman_engine.teams.runners.wasm import WasmTeam, sandbox_limits
from pymw_bridge.interpreter import guest
from pymw_bridge.interpreter.guest_thread import in_guest_thread
from tests.native_packages import write_packages
from tests.pacman_engine.teams.conftest import archive_of, assert_hint, fault_of, move_fault, setup
from tests.timeouts import LONG_TIMEOUT

FILL = "kept = []\nwhile True: kept.append(bytearray(10**6))"
WRITE = "with open('f', 'wb') as file:\n    while True: file.write(bytes(10**6))"
CREATE = "for n in range(10**6): open(str(n), 'w').close()"
OPEN = "kept = [open('f', 'w') for n in range(99)]"
CRASH = "import ctypes; ctypes.string_at(0)"


@pytest.mark.parametrize(
    ("source", "hint"),
    [
        (FILL, "out-of-memory 256 MiB"),
        ("'x' * 10**12", "value-too-large 256 MiB"),
        (WRITE, "file-limit 16 MB"),
        (CREATE, "file-limit 5,000 files"),
        ("import os\nwhile True: os.mkdir('d'); os.chdir('d')", "file-limit 60 folders deep"),
        (OPEN, "file-limit 64 open files"),
        (
            "import sys\nsys.setrecursionlimit(10**6)\ndef f(n): return n and f(n - 1)\nf(60_000)",
            "recursion-too-deep 50,000",
        ),
    ],
)
def test_the_sandboxs_limit_is_named(runtime_image, source, hint):
    def load():
        with closing(WasmTeam(runtime_image, archive_of(source), setup())) as team:
            return fault_of(lambda: team.load(LONG_TIMEOUT))

    assert_hint(hint_for(in_guest_thread(load)), hint)


def test_the_named_limits_are_those_of_the_guest():
    constants = {
        node.targets[0].id: node.value.value
        for path in Path(guest.__file__).parent.glob("*.py")
        for node in ast.parse(path.read_text("utf-8")).body
        if isinstance(node, ast.Assign) and isinstance(node.value, ast.Constant)
    }
    names = ("MAX_ENTRIES", "MAX_DEPTH", "MAX_OPEN", "MAX_RECURSION")
    limits = sandbox_limits(0)
    assert (limits.files, limits.depth, limits.open_files, limits.recursion) == tuple(
        constants[name] for name in names
    )
    assert limits.written == f"{constants['OVERLAY_BYTES'] // 10**6} MB"


@pytest.mark.system
@pytest.mark.parametrize(
    ("body", "hint"),
    [
        (FILL, "out-of-memory 512 MB"),
        ('raise RuntimeError("DefaultCPUAllocator: can\'t allocate memory")', "out-of-memory 512"),
        (WRITE, "file-limit 16 MB"),
        (CREATE, "file-limit 2,000 files"),
        (OPEN, "file-limit 32 open files"),
        ("import threading; threading.Thread(target=print).start()", "no-concurrency threads"),
        ("import multiprocessing; multiprocessing.Pool(2)", "no-concurrency processes"),
        (CRASH, "process-exited 512 MB"),
        ("raise RuntimeError('Torch not compiled with CUDA enabled')", "no-gpu cpu"),
    ],
)
def test_the_native_limit_is_named(play, body, hint):
    assert_hint(hint_for(move_fault(play, body)), hint)


@pytest.mark.system
@pytest.mark.parametrize(
    ("written", "error", "is_named"),
    [
        (14_950_000, "RuntimeError", False),
        (15_050_000, "RuntimeError", True),
        (15_050_000, "OSError", True),
        (15_050_000, "KeyError", False),
    ],
)
def test_an_unexplained_error_names_the_file_limit_within_1_mb_of_it(
    play, written, error, is_named
):
    body = f"with open('f', 'wb') as file: file.write(bytes({written}))\nraise {error}('failed')"
    assert ("16 MB" in hint_for(move_fault(play, body))) is is_named


@pytest.mark.system
@pytest.mark.parametrize(
    ("body", "kind", "named"),
    [
        (
            "os.write(2, b'OpenBLAS error: Memory allocation still failed'); os._exit(1)",
            FaultKind.MEMORY,
            "512 MB",
        ),
        (
            "os.write(2, b'pthread_create() failed\\n' + b'@ frame\\n' * 200); os.abort()",
            FaultKind.EXIT,
            "thread",
        ),
        (
            "import ctypes, mmap\nkept = []\ntry:\n"
            "    while True: kept.append(mmap.mmap(-1, 10**7))\n"
            "except OSError:\n    time.sleep(1)\n    ctypes.string_at(0)",
            FaultKind.MEMORY,
            "512 MB",
        ),
        (
            "import ctypes\nlibc = ctypes.CDLL(None)\nlibc.mmap.restype = ctypes.c_void_p\n"
            "stack = libc.mmap(None, 7 * 10**8, 3, 0x122, -1, 0)  # MAP_GROWSDOWN\n"
            "ctypes.memset(stack, 1, 7 * 10**8)\ntime.sleep(99)",
            FaultKind.MEMORY,
            "512 MB",
        ),
    ],
    ids=["a library exits", "a library aborts", "a silent crash", "unseen by rlimits"],
)
def test_the_message_names_the_limit_that_ended_a_process(
    play, tmp_path, monkeypatch, body, kind, named
):
    monkeypatch.setenv(PACKAGES, str(write_packages(tmp_path, {})))
    fault = move_fault(play, body)
    assert fault.kind is kind
    assert named in fault.message
    assert "os._exit" not in hint_for(fault)


@pytest.mark.system
def test_an_earlier_calls_output_does_not_explain_an_exit(play):
    team = play.open(
        archive_of("import os\nos.write(2, b'MemoryError')\ndef createTeam(*_): os._exit(3)")
    )
    team.load(LONG_TIMEOUT)
    assert fault_of(lambda: team.create(LONG_TIMEOUT)).kind is FaultKind.EXIT
