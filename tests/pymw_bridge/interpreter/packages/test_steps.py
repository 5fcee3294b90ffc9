"""Steps of a build can be ended at any moment, and say why they failed."""

from __future__ import annotations

import os
import select
import shutil
import subprocess
import sys
from contextlib import suppress

import pytest

from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.packages import compiler, headers, numpy
from pymw_bridge.interpreter.packages.steps import making, run

STARTS_ANOTHER = """
import sys
from pymw_bridge.interpreter.packages.steps import run
waits = "import os, time; print(os.getpid(), flush=True); time.sleep(900)"
run([sys.executable, "-c", waits], {}, "It ended", lambda line: print(line, flush=True))
"""


def test_a_folder_is_there_whole_or_not_at_all(tmp_path):
    folder = tmp_path / "kit"
    with suppress(KeyboardInterrupt), making(folder) as new:
        (new / "half").touch()
        raise KeyboardInterrupt
    assert not folder.exists()
    with making(folder) as new:
        (new / "all").touch()
    with making(folder) as new:
        assert new is None
    assert [path.name for path in folder.iterdir()] == ["all"]


def test_a_program_that_fails_is_told_with_its_last_words():
    program = [sys.executable, "-c", "print('first', flush=True); exit('no such thing')"]
    with pytest.raises(ImageError, match=r"^It could not be done: first no such thing$"):
        run(program, {}, "It could not be done")


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux ends programs with their parent")
def test_what_a_build_started_ends_with_it_however_it_is_killed():
    builder = subprocess.Popen([sys.executable, "-c", STARTS_ANOTHER], stdout=subprocess.PIPE)
    started = os.pidfd_open(int(builder.stdout.readline()))
    builder.kill()
    builder.communicate()
    with open(started, "rb", buffering=0) as process:
        assert select.select([process], [], [], 120)[0]


def test_a_compiler_is_not_told_of_this_machines_python():
    told = compiler.Arguments(
        ["-I/usr/include/python3.11", "-Iown", "-O3", "-g", "-lm", "-c", "a.c", "-o", "a.o"]
    )
    assert (told.links, told.sources, told.out) == (False, ["a.c"], "a.o")
    assert told.others == ["-Iown", "-O2", "-c"]


def test_a_machine_without_headers_says_so(monkeypatch, tmp_path):
    monkeypatch.setattr(headers.sysconfig, "get_path", lambda name: str(tmp_path))
    with pytest.raises(ImageError, match="python3-dev"):
        headers.own_headers()


def test_a_machine_without_room_says_so(monkeypatch, tmp_path):
    full = shutil._ntuple_diskusage(10**12, 10**12, 10**8)
    monkeypatch.setattr(numpy.shutil, "disk_usage", lambda path: full)
    with pytest.raises(ImageError, match=r"needs 2 GB of disk .* has only 0\.1 GB"):
        numpy.make(tmp_path, print)


def test_there_is_a_compiler_for_each_processor_and_gigabyte_at_most():
    assert 1 <= numpy.compilers() <= min(numpy.MOST_COMPILERS, os.cpu_count() or 1)
