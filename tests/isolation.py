"""Pytest plugin that hides optional programs, so that every machine looks like a fresh install.

A test without one of the `EXTERNAL` markers finds only Python and the programs of a minimal Linux.
A test that lacks a required marker therefore also fails on a developer's machine, where everything
is installed.
"""

from __future__ import annotations

import os
import shutil
import sys
import tempfile
from collections.abc import Generator
from pathlib import Path
from typing import Any

import pytest

EXTERNAL = ("browser", "conda", "numpy", "stack", "system")
BASIC_PROGRAMS = """
    awk basename bash cat chmod cp cut dirname env false getconf git grep gzip head id ldconfig ln
    ls make mkdir mktemp mv nice nproc rm sed sh sha256sum sleep sort tar tee touch tr true uname
""".split()  # noqa: SIM905
HINT = (
    "Optional programs such as bwrap, chromium and mariadbd were hidden from this test. "
    "If the test needs one, mark it with @pytest.mark.system."
)
FULL_PATH = os.environ.get("PATH", os.defpath)
"""The original `PATH`, before any programs are hidden."""
_BASIC_PATH = pytest.StashKey[str]()

# Variables such as PYTHONUNBUFFERED change how the programs that tests start behave.
for _name in list(os.environ):
    if _name.startswith("PYTHON") and _name not in ("PYTHONHOME", "PYTHONPATH"):
        del os.environ[_name]
sys.dont_write_bytecode = False


def pytest_configure(config: pytest.Config) -> None:
    folder = Path(tempfile.mkdtemp(prefix="basic-programs-"))
    config.add_cleanup(lambda: shutil.rmtree(folder))
    folder.chmod(0o755)  # some tests start programs as another user
    for name in BASIC_PROGRAMS:
        if found := shutil.which(name, path=f"{FULL_PATH}:/usr/sbin:/sbin"):
            (folder / name).symlink_to(found)
    # The native backend also looks for bwrap in /usr/bin, so a failing stub must be found first.
    (folder / "bwrap").write_text(f"#!/bin/sh\necho '{HINT}' >&2\nexit 127\n")
    (folder / "bwrap").chmod(0o755)
    config.stash[_BASIC_PATH] = f"{folder}{os.pathsep}{Path(sys.prefix, 'bin')}"


def needs_only_python(item: pytest.Item) -> bool:
    return not any(item.get_closest_marker(name) for name in EXTERNAL)


def programs_are_hidden() -> bool:
    """Return True if optional programs are hidden from the running test."""
    return "basic-programs-" in os.environ.get("PATH", "")


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, Any, Any]:
    """Hide optional programs from the test and from all its fixtures."""
    with pytest.MonkeyPatch.context() as patch:
        if needs_only_python(item):
            patch.setenv("PATH", item.config.stash[_BASIC_PATH])
        return (yield)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, Any, pytest.TestReport]:
    report = yield
    if report.failed and needs_only_python(item):
        report.sections.append(("Note", HINT))
    return report
