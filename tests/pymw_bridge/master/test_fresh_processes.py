"""Tests for preloaded modules and import paths in the `generic` interface's fresh processes."""

from __future__ import annotations

import os
import shutil
import sys
import textwrap
from pathlib import Path

import pytest

NEEDS_PYMW = """
    import os, sys
    ready = "pymw_bridge.master" in sys.modules
    from pymw_bridge import Master
    import statistics

    def was_ready():
        return ready

    def threads_of_parent():
        return len(os.listdir(f"/proc/{os.getppid()}/task"))

    def whose_statistics():
        return getattr(statistics, "owner", "Python's")
"""


@pytest.fixture
def program(tmp_path, monkeypatch):
    """Return a program directory with a module whose functions need `pymw_bridge`."""
    (tmp_path / "needs_pymw.py").write_text(textwrap.dedent(NEEDS_PYMW))
    monkeypatch.syspath_prepend(tmp_path)
    return tmp_path


@pytest.fixture
def experienced(make_master, program, eventually):
    """Return a master whose fresh processes preload `pymw_bridge`, as earlier tasks imported it."""
    master = make_master("generic")
    assert not master.submit_task("needs_pymw:was_ready").result()
    eventually(lambda: master.submit_task("needs_pymw:was_ready").result())
    return master


def test_the_fork_server_has_no_extra_thread_that_could_hold_a_lock(experienced):
    assert experienced.submit_task("needs_pymw:threads_of_parent").result() == 1


def test_a_module_of_the_program_takes_precedence_over_a_preloaded_module(experienced, program):
    assert experienced.submit_task("needs_pymw:whose_statistics").result() == "Python's"
    (program / "statistics.py").write_text("owner = 'the program'")
    assert experienced.submit_task("needs_pymw:whose_statistics").result() == "the program"
    assert not experienced.submit_task("needs_pymw:was_ready").result()


def test_a_plain_folder_does_not_shadow_a_preloaded_module(experienced, program):
    (program / "statistics").mkdir()
    assert experienced.submit_task("needs_pymw:whose_statistics").result() == "Python's"
    assert experienced.submit_task("needs_pymw:was_ready").result()


@pytest.fixture
def other_python(tmp_path):
    """Return a copy of the interpreter that finds the same standard library under another path."""
    library = Path(os.__file__).parent
    own = tmp_path / "other" / library.relative_to(sys.base_prefix)
    own.parent.mkdir(parents=True)
    own.symlink_to(library)
    python = tmp_path / "other" / "bin" / "python3"
    python.parent.mkdir()
    shutil.copy(os.path.realpath(sys.executable), python)
    return python


def test_another_interpreter_has_its_own_standard_library(
    process_interface, make_master, program, other_python
):
    (program / "origins.py").write_text("import calendar\ndef f(): return calendar.__file__\n")
    master = make_master(process_interface, python=str(other_python))
    assert master.submit_task("origins:f").result().startswith(str(other_python.parents[1]))
