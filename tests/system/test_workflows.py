"""Tests of the GitHub Actions workflows. They check the files, and do not run them."""

from __future__ import annotations

import os
import re
import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests import conda_programs
from tests.live_site import ROOT

WORKFLOWS = sorted((ROOT / ".github" / "workflows").iterdir())
COMPOSE_SCRIPT = "scripts/test-compose.sh"


def load(name: str) -> dict[str, Any]:
    """Return a workflow. All values are text, so that `on` is not read as True."""
    text = (ROOT / ".github" / "workflows" / name).read_text("utf-8")
    return yaml.load(text, yaml.BaseLoader)


def assert_actionlint_accepts(*workflows: Path) -> None:
    shellcheck = f"-shellcheck={conda_programs.find('shellcheck')}"
    command = [conda_programs.find("actionlint"), shellcheck, *map(str, workflows)]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.conda
def test_actionlint_accepts_the_workflows() -> None:
    assert_actionlint_accepts(*WORKFLOWS)


def test_every_push_and_pull_request_runs_the_ci_script() -> None:
    workflow = load("ci.yml")
    assert workflow["on"] == {"push": "", "pull_request": ""}
    assert {"run": ".ci/run"} in workflow["jobs"]["test"]["steps"]


def test_windows_and_macos_run_the_students_steps_from_the_oldest_python_on() -> None:
    job = load("ci.yml")["jobs"]["students"]
    matrix = job["strategy"]["matrix"]
    assert {name.partition("-")[0] for name in matrix["system"]} == {"windows", "macos"}
    assert f'requires-python = ">={matrix["python"][0]}"' in (ROOT / "pyproject.toml").read_text()
    assert (ROOT / job["steps"][-1]["run"].split()[-1]).is_file()


def test_ci_leaves_out_only_existing_tests_and_none_that_protect_students() -> None:
    lines = (ROOT / "tests" / "nightly_only.txt").read_text("utf-8").splitlines()
    for line in (one for one in lines if not one.startswith("#")):
        path, name = line.split("::")
        assert f"def {name}(" in (ROOT / path).read_text("utf-8")
        assert not re.search("/classroom/|(?<!up)grad|priva|permission|visib|hidden", line)


def test_the_nightly_workflow_requires_every_test_to_run() -> None:
    workflow = load("nightly.yml")
    job = workflow["jobs"]["test-all"]
    assert set(workflow["on"]) == {"schedule", "workflow_dispatch"}
    assert {"run": "make test-all"} in job["steps"]
    assert job["env"]["REQUIRE_ALL"] == "1"


def test_the_nightly_workflow_installs_a_site_with_the_runners_docker() -> None:
    job = load("nightly.yml")["jobs"]["compose"]
    assert {"run": COMPOSE_SCRIPT} in job["steps"]
    assert "container" not in job
    assert os.access(ROOT / COMPOSE_SCRIPT, os.X_OK)


@pytest.mark.conda
def test_shellcheck_accepts_the_compose_script() -> None:
    subprocess.run([conda_programs.find("shellcheck"), ROOT / COMPOSE_SCRIPT], check=True)


@pytest.mark.parametrize("name", [path.name for path in WORKFLOWS])
def test_a_workflow_has_read_only_access_and_a_timeout(name: str) -> None:
    workflow = load(name)
    assert workflow["permissions"] == {"contents": "read"}
    for job in workflow["jobs"].values():
        assert "permissions" not in job
        assert "timeout-minutes" in job
