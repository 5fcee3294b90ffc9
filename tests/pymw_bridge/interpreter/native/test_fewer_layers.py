"""A jailed process on a machine that has no namespaces for it, and perhaps not much else.

Nothing hostile runs here: what holds is limits, and a folder of its own.
"""

from __future__ import annotations

import os
import subprocess

import pytest

from pymw_bridge.interpreter.native import layers, workdir
from pymw_bridge.interpreter.native.channel import TooSlow
from pymw_bridge.interpreter.native.limits import ProcessLimits
from pymw_bridge.interpreter.native.process import TooFull

from .probing import ask

pytestmark = pytest.mark.system

WITHOUT = {
    "namespaces": ("namespaces",),
    "all that the kernel may lack": ("namespaces", "landlock", "seccomp"),
}
TIGHT = ProcessLimits(folder_bytes=3_000_000, folder_entries=500, folder_depth=5)


@pytest.fixture(params=WITHOUT.values(), ids=WITHOUT)
def cell(prober, request):
    return prober.open({"a/notes.txt": b"hello"}, TIGHT, without=request.param)


def test_it_has_its_files_the_library_and_a_user_of_its_own(cell):
    answer = ask(
        cell,
        "import os, sqlite3, xml.etree.ElementTree, concurrent.futures, encodings.idna, tempfile\n"
        "tempfile.TemporaryFile().write(b'x'); open('new', 'w').close()\n"
        "same = os.getcwd() == os.environ['HOME'] == os.environ['TMPDIR']\n"
        "result = same, open('a/notes.txt').read(), os.getuid()",
    )
    user = os.stat(cell.process.folder / "new").st_uid
    assert answer.result == f"(True, 'hello', {user})", answer
    assert user >= layers.FIRST_USER or os.geteuid() != 0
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
def test_the_limits_hold(cell, source, error):
    assert ask(cell, source).error in error.split("|")


def test_time_is_up_for_it_too(cell):
    with pytest.raises(TooSlow):
        ask(cell, "while True: pass", 0.3)


@pytest.mark.parametrize(
    "source",
    [
        "n = 0\nwhile True:\n  n += 1\n  open(str(n), 'wb').write(bytes(500_000))",
        "import os, time\nfor _ in range(9):\n  os.mkdir('d')\n  os.chdir('d')\ntime.sleep(600)",
    ],
    ids=["with a lot", "too deep"],
)
def test_a_folder_that_is_filled_is_found_out(cell, source):
    with pytest.raises(TooFull):
        ask(cell, source)


# The folder.


def test_a_folder_is_removed_whatever_is_in_it_and_however_deep(tmp_path):
    folder, outside = tmp_path / "folder", tmp_path / "outside"
    outside.mkdir()
    (folder / "a" / "b").mkdir(parents=True)
    (folder / "link").symlink_to(outside)
    os.mkfifo(folder / "a" / "pipe")
    place = os.open(folder, os.O_RDONLY)
    for _ in range(1500):  # deeper than any path can name, or anything recurse
        os.mkdir("d", dir_fd=place)
        below = os.open("d", os.O_RDONLY, dir_fd=place)
        os.close(place)
        place = below
    os.close(place)
    assert workdir.too_full(folder, ProcessLimits())
    for closed in (folder / "a" / "b", folder / "a"):
        closed.chmod(0)
    workdir.clear(folder)
    assert [path.name for path in tmp_path.iterdir()] == ["outside"]


def test_a_folder_that_a_killed_process_left_is_removed_when_it_is_old(tmp_path, monkeypatch):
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
