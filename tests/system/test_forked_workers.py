"""Tests that forked workers run every test once, and never hide a failure."""

import os
import subprocess
import sys

import pytest

from tests.migrated_db import ROOT
from tests.timeouts import LONG_TIMEOUT

TESTS = """
import os, sys, pytest

stream = sys.stderr  # as a logging handler keeps it

@pytest.fixture(scope="session")
def log():
    with open("log", "a") as file:  # written when the worker's session ends
        yield file

@pytest.mark.parametrize("number", range(20))
def test_one(log, number):
    print(number, file=log)
    print("output of", number, file=stream)
    if number == 7:
        {}
"""


def run(folder, statement):
    (folder / "test_sample.py").write_text(TESTS.format(statement))
    variables = os.environ | {"PYTHONPATH": str(ROOT), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    command = [sys.executable, "-m", "pytest", "-q", "-p", "tests.forked_workers", "--workers=3"]
    return subprocess.run(
        command, cwd=folder, env=variables, capture_output=True, text=True, timeout=LONG_TIMEOUT
    )


def test_every_test_runs_once(tmp_path):
    done = run(tmp_path, "pass")
    assert (done.returncode, "20 passed" in done.stdout) == (0, True)
    assert sorted(map(int, (tmp_path / "log").read_text().split())) == list(range(20))


def test_a_failure_is_reported_with_only_its_own_output(tmp_path):
    done = run(tmp_path, "assert number == 8")
    assert (done.returncode, "1 failed, 19 passed" in done.stdout) == (1, True)
    assert [line for line in done.stdout.splitlines() if line.startswith("out")] == ["output of 7"]


@pytest.mark.parametrize("statement", ["os._exit(0)", "os.kill(os.getpid(), 9)"])
def test_a_worker_that_dies_fails_the_run_and_names_its_test(tmp_path, statement):
    done = run(tmp_path, statement)
    assert (done.returncode, "test_one[7]" in done.stdout) == (1, True)


def test_a_module_that_cannot_be_collected_fails_the_run(tmp_path):
    assert run(tmp_path, "(").returncode == pytest.ExitCode.INTERRUPTED
