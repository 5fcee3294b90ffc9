"""Tests that package build steps can be interrupted at any time and report why they failed."""

from __future__ import annotations

import os
import select
import shutil
import subprocess
import sys
from contextlib import suppress

import pytest

from pymw_bridge import linux
from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.packages import compiler, headers, numpy
from pymw_bridge.interpreter.packages.build_helpers import atomic_folder, run

STARTS_ANOTHER = """
import sys
from pymw_bridge.interpreter.packages.build_helpers import run
waits = "import os, time; print(os.getpid(), flush=True); time.sleep(900)"
run([sys.executable, "-c", waits], {}, "It ended", lambda line: print(line, flush=True))
"""


def test_a_build_folder_is_created_atomically(tmp_path):
    folder = tmp_path / "kit"
    with suppress(KeyboardInterrupt), atomic_folder(folder) as new:
        (new / "half").touch()
        raise KeyboardInterrupt
    assert not folder.exists()
    with atomic_folder(folder) as new:
        (new / "all").touch()
    with atomic_folder(folder) as new:
        assert new is None
    assert [path.name for path in folder.iterdir()] == ["all"]


def test_a_failing_program_is_reported_with_its_last_output():
    program = [sys.executable, "-c", "print('first', flush=True); exit('no such thing')"]
    with pytest.raises(ImageError, match=r"^It could not be done: first no such thing$"):
        run(program, {}, "It could not be done")


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux ends programs with their parent")
def test_subprocesses_of_a_build_die_when_it_is_killed():
    builder = subprocess.Popen([sys.executable, "-c", STARTS_ANOTHER], stdout=subprocess.PIPE)
    started = linux.pidfd_open(int(builder.stdout.readline()))
    builder.kill()
    builder.communicate()
    with open(started, "rb", buffering=0) as process:
        assert select.select([process], [], [], 120)[0]


def test_the_local_python_headers_are_not_passed_to_the_compiler():
    arguments = compiler.Arguments(
        ["-I/usr/include/python3.11", "-Iown", "-O3", "-g", "-lm", "-c", "a.c", "-o", "a.o"]
    )
    assert (arguments.links, arguments.sources, arguments.out) == (False, ["a.c"], "a.o")
    assert arguments.others == ["-Iown", "-O2", "-c"]


def test_missing_python_headers_are_reported(monkeypatch, tmp_path):
    monkeypatch.setattr(headers.sysconfig, "get_path", lambda name: str(tmp_path))
    with pytest.raises(ImageError, match="python3-dev"):
        headers.host_headers()


def test_insufficient_disk_space_is_reported(monkeypatch, tmp_path):
    full = shutil._ntuple_diskusage(10**12, 10**12, 10**8)
    monkeypatch.setattr(numpy.shutil, "disk_usage", lambda path: full)
    with pytest.raises(ImageError, match=r"needs 2 GB of disk .* has only 0\.1 GB"):
        numpy.make(tmp_path, print)


def test_the_number_of_parallel_compilers_is_bounded():
    assert 1 <= numpy.compiler_count() <= min(numpy.MAX_COMPILERS, os.cpu_count() or 1)
