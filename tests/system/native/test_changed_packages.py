"""Tests for the advice that a user follows when a team lacks a package."""

from __future__ import annotations

import os
import subprocess
import sys

import pytest

from pacman_engine.cli.site.check import error_lines, sandbox_arguments
from tests.live_site import ROOT
from tests.native_packages import write_packages
from tests.system.students.steps.teams import team

pytestmark = pytest.mark.system


def test_run_checks_a_team_again_once_its_package_is_installed(tmp_path):
    packages = write_packages(tmp_path / "packages", {"other.py": ""})
    for name, top in (("owls", "import scipy\nscipy.e"), ("bats", ""), ("voles", "1")):
        write_packages(tmp_path / "teams" / name, {"myTeam.py": team(top=top)})

    def output():
        options = ["--out", tmp_path / "results", "--sandbox", "native", "--check-only"]
        return subprocess.run(
            [sys.executable, "manage.py", "run", tmp_path / "teams", *options],
            cwd=ROOT,
            env=os.environ | {"NATIVE_PACKAGES": str(packages)},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        ).stdout

    assert "No module named 'scipy'" in output()
    write_packages(packages, {"scipy.py": "e = 2.7"})
    again = output()
    assert "Checks" in again
    assert "scipy" not in again


@pytest.mark.parametrize(("folder", "backend"), [("", "none"), ("packages", "native")])
def test_the_debug_command_of_a_native_submission_has_its_packages(monkeypatch, folder, backend):
    monkeypatch.setenv("NATIVE_PACKAGES", folder)
    error = {"message": "KeyError", "traceback": [], "hint": "", "match_url": "https://x/1/"}
    lines = error_lines(error, "", ["mine", *sandbox_arguments({"is_native_only": True})])
    assert lines[-1].endswith(f"mine --sandbox {backend}")
    assert sandbox_arguments({"is_native_only": False}) == []
