"""Tests of how the scripts install conda-forge's programs, and what they do without them."""

from __future__ import annotations

import os
import shutil
import subprocess
from pathlib import Path

import pytest

from scripts.suites.definitions import STAGES
from tests.live_site import ROOT
from tests.subprocesses import Program, await_gone

INSTALL = ("scripts/conda-programs.sh",)
RUN_TESTS = ("scripts/test.sh", "all")


class Checkout:
    """A copy of the scripts, with stubs for the programs that they run."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        shutil.copytree(ROOT / "scripts", folder / "scripts")
        (folder / "var").mkdir()
        (folder / "calls").touch()
        for name in ("python", "pytest"):
            self.add_stub(f".venv/bin/{name}")

    def add_stub(self, name: str, script: str = "") -> None:
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(f'#!/bin/sh\necho {path.name} "$@" >> "{self.folder}/calls"\n{script}\n')
        path.chmod(0o755)

    def add_installer(self, name: str = "micromamba", exit_code: int = 0) -> None:
        self.add_stub(f"bin/{name}", f'mkdir -p "$5"; exit {exit_code}')  # $5 is the prefix

    def run(self, *command: str, **environment: str) -> subprocess.CompletedProcess[str]:
        basic_programs = Path(str(shutil.which("grep"))).parent  # see tests/isolation.py
        environment["PATH"] = f"{self.folder / 'bin'}:{basic_programs}"
        return subprocess.run(
            command, cwd=self.folder, env=environment, capture_output=True, text=True
        )

    def calls(self, text: str) -> list[str]:
        return [line for line in (self.folder / "calls").read_text().splitlines() if text in line]

    def stages(self) -> set[str]:
        (call,) = self.calls("-m scripts.suites")
        return set(call.split()) & set(STAGES)


@pytest.fixture
def checkout(tmp_path: Path) -> Checkout:
    return Checkout(tmp_path)


@pytest.mark.parametrize("installer", ["micromamba", "mamba", "conda"])
def test_the_programs_are_installed_once_and_only_from_conda_forge(
    checkout: Checkout, installer: str
) -> None:
    checkout.add_installer(installer)
    assert [checkout.run(*INSTALL).returncode for _ in range(2)] == [0, 0]
    calls = checkout.calls(f"{installer} create")
    assert len(set(calls)) == len(calls)
    assert all("--override-channels --channel conda-forge " in call for call in calls)
    assert checkout.calls("mysql-server=8.4.")
    assert checkout.calls("--platform win-64 python=3.14")


def test_another_version_of_mysql_replaces_the_installed_one(checkout: Checkout) -> None:
    checkout.add_installer()
    checkout.run(*INSTALL)
    assert checkout.run(*INSTALL, MYSQL_VERSION="9.1.0").returncode == 0
    assert checkout.calls("mysql-server=9.1.0")


def test_mysql_can_be_installed_without_the_students_pythons(checkout: Checkout) -> None:
    checkout.add_installer()
    assert checkout.run(*INSTALL, "--no-pythons").returncode == 0
    assert checkout.calls("mysql-server=")
    assert not checkout.calls("python=")
    assert checkout.run(*INSTALL, "--check").returncode == 1


def test_a_failed_installation_does_not_count_as_installed(checkout: Checkout) -> None:
    checkout.add_installer(exit_code=1)
    assert checkout.run(*INSTALL).returncode == 2
    assert checkout.run(*INSTALL, "--check").returncode == 1


def test_a_missing_installer_is_reported(checkout: Checkout) -> None:
    done = checkout.run(*INSTALL)
    assert done.returncode == 2
    assert "micromamba" in done.stderr


def test_the_tests_run_on_mysql_if_it_is_installed(checkout: Checkout) -> None:
    checkout.add_installer()
    checkout.run(*INSTALL)
    done = checkout.run(*RUN_TESTS)
    assert done.returncode == 0
    assert {"mysql", "conda"} <= checkout.stages()
    assert INSTALL[0] not in done.stdout


def test_tests_that_could_not_run_are_reported_at_the_end(checkout: Checkout) -> None:
    done = checkout.run(*RUN_TESTS)
    assert done.returncode == 0
    assert not {"mysql", "conda"} & checkout.stages()
    summary = done.stdout.rpartition("\n\n")[2]
    assert "MySQL" in summary
    assert INSTALL[0] in summary


def test_tests_that_could_not_run_are_a_failure_if_all_are_required(checkout: Checkout) -> None:
    assert checkout.run(*RUN_TESTS, REQUIRE_ALL="1").returncode == 1


def test_stopping_the_script_stops_the_tests(checkout: Checkout) -> None:
    os.mkfifo(pipe := checkout.folder / "pipe")
    wait = f'[ "$2" != scripts.suites ] || {{ echo $$; exec cat "{pipe}"; }}'
    checkout.add_stub(".venv/bin/python", wait)
    with Program([str(checkout.folder / "scripts/test.sh"), "check"]) as script, pipe.open("w"):
        runner = int(script.await_line(r"^\d+$")[0])
        script.process.terminate()
        await_gone(runner)
        assert script.await_end() != 0
