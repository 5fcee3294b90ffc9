"""Tests for the native jail on a machine without namespaces, and possibly without other layers.

These tests run no hostile code, because only resource limits and a private folder remain.
"""

from __future__ import annotations

import os
import subprocess

import pytest

from pymw_bridge.interpreter.native import isolation_layers, workdir
from pymw_bridge.interpreter.native.channel import TooSlow
from pymw_bridge.interpreter.native.limits import ProcessLimits
from pymw_bridge.interpreter.native.process import TooFull

from .probing import ask

pytestmark = pytest.mark.system

WITHOUT = {
    "namespaces": ("namespaces",),
    "namespaces, Landlock and seccomp": ("namespaces", "landlock", "seccomp"),
}
TIGHT = ProcessLimits(folder_bytes=3_000_000, folder_entries=500, folder_depth=5)


@pytest.fixture(params=WITHOUT.values(), ids=WITHOUT)
def cell(prober, request):
    return prober.open({"a/notes.txt": b"hello"}, TIGHT, without=request.param)


def test_the_process_has_its_files_the_standard_library_and_its_own_user(cell):
    answer = ask(
        cell,
        "import os, sqlite3, xml.etree.ElementTree, concurrent.futures, encodings.idna, tempfile\n"
        "tempfile.TemporaryFile().write(b'x'); open('new', 'w').close()\n"
        "same = os.getcwd() == os.environ['HOME'] == os.environ['TMPDIR']\n"
        "result = same, open('a/notes.txt').read(), os.getuid()",
    )
    user = os.stat(cell.process.folder / "new").st_uid
    assert answer.result == f"(True, 'hello', {user})", answer
    assert user >= isolation_layers.FIRST_USER or os.geteuid() != 0
    folder = cell.process.folder
    cell.close()
    assert not folder.exists()


@pytest.mark.parametrize(
    ("source", "error"),
    [
        ("bytearray(700_000_000)", "MemoryError"),
        ("open('big', 'wb').write(bytes(17_000_000))", "OSError"),
        ("keep = [open('/dev/null') for _ in range(99)]", "OSError"),
        ("import os; os.fork()", "BlockingIOError|PermissionError"),
        ("import threading; threading.Thread(target=print).start()", "RuntimeError"),
    ],
)
def test_resource_limits_are_enforced(cell, source, error):
    assert ask(cell, source).error in error.split("|")


def test_the_time_limit_is_enforced(cell):
    with pytest.raises(TooSlow):
        ask(cell, "while True: pass", 0.3)


@pytest.mark.parametrize(
    "source",
    [
        "n = 0\nwhile True:\n  n += 1\n  open(str(n), 'wb').write(bytes(500_000))",
        "import os, time\nfor _ in range(9):\n  os.mkdir('d')\n  os.chdir('d')\ntime.sleep(600)",
    ],
    ids=["too many bytes", "too deep"],
)
def test_an_overfull_working_directory_is_detected(cell, source):
    with pytest.raises(TooFull):
        ask(cell, source)


# -- Working directory --


def test_a_working_directory_is_removed_regardless_of_content_and_depth(tmp_path):
    folder, outside = tmp_path / "folder", tmp_path / "outside"
    outside.mkdir()
    (folder / "a" / "b").mkdir(parents=True)
    (folder / "link").symlink_to(outside)
    os.mkfifo(folder / "a" / "pipe")
    folder_fd = os.open(folder, os.O_RDONLY)
    for _ in range(1500):  # deeper than the path length and recursion limits
        os.mkdir("d", dir_fd=folder_fd)
        below = os.open("d", os.O_RDONLY, dir_fd=folder_fd)
        os.close(folder_fd)
        folder_fd = below
    os.close(folder_fd)
    assert workdir.too_full(folder, ProcessLimits())
    for closed in (folder / "a" / "b", folder / "a"):
        closed.chmod(0)
    workdir.clear(folder)
    assert [path.name for path in tmp_path.iterdir()] == ["outside"]


def test_an_old_working_directory_of_a_dead_process_is_removed(tmp_path, monkeypatch):
    monkeypatch.setattr(workdir.tempfile, "gettempdir", lambda: str(tmp_path))
    gone = subprocess.Popen(["true"])
    gone.wait()
    names = {f"pacman-team-{gone.pid}-a": 1e9, f"pacman-team-{os.getpid()}-b": 1e9, "other": 1e9}
    names[f"pacman-team-{gone.pid}-c"] = 4e9
    for name, changed in names.items():
        (tmp_path / name).mkdir()
        os.utime(tmp_path / name, (changed, changed))
    workdir.sweep()
    assert {p.name for p in tmp_path.iterdir()} == set(names) - {f"pacman-team-{gone.pid}-a"}
