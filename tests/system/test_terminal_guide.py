"""Tests that run the commands and CI workflows in `docs/terminal.md` against a running site."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.live_site import ROOT, Site
from tests.system.test_install import CONSTRAINTS, run
from tests.system.test_workflows import assert_actionlint_accepts
from tournament import __version__

PAGE = (ROOT / "docs" / "terminal.md").read_text("utf-8")
EXAMPLE_URL = "https://contest.example"
AWKWARD_SUBJECT = '--help "$(touch injected)" `touch injected`; it\'s 100% $HOME \\n ' + "é👻" * 40
CREATE_STUDENTS = """
import sys
from datetime import timedelta

import django

django.setup()
from django.conf import settings
from django.utils import timezone

from tests import seed_site
from tournament.classroom.teams.membership import create_team
from tournament.domain.accounts.models import User
from tournament.domain.accounts.tokens import create_token

settings.SITE_URL = sys.argv[1]
seed_site.people()
for user in User.objects.exclude(username="ada"):
    create_team(user=user, name=f"Team {user.username}", course=1)
    expiry = timezone.now() + timedelta(days=1)
    _, token = create_token(user=user, name="Test", scopes=["submit"], expires_at=expiry)
    print(user.username, token)
"""

on_the_site = pytest.mark.xdist_group("terminal-guide")


def code_block(heading: str) -> str:
    """Return the first code block after a heading of the page."""
    found = re.search(rf"^#+ {heading}\n.*?^```\w+\n(.*?)^```", PAGE, re.MULTILINE | re.DOTALL)
    assert found, heading
    return found[1]


def load_workflow(heading: str) -> Any:
    return yaml.load(code_block(heading), yaml.BaseLoader)


def github_steps(token: str) -> list[tuple[str, dict[str, str]]]:
    """Return the script and the environment variables of each step that runs commands."""
    text = code_block("GitHub Actions").replace("${{ secrets.PACMAN_TOKEN }}", token)
    assert "${{" not in text  # GitHub would paste the value into the script without quoting it
    workflow = yaml.load(text, yaml.BaseLoader)
    steps = workflow["jobs"]["submit"]["steps"]
    return [(step["run"], workflow["env"] | step.get("env", {})) for step in steps if "run" in step]


def gitlab_steps(token: str) -> list[tuple[str, dict[str, str]]]:
    job = load_workflow("GitLab CI")["submit"]
    return [("\n".join(job["script"]), job["variables"] | {"PACMAN_TOKEN": token})]


@dataclass(frozen=True)
class Computer:
    """A student's computer with an active virtual environment, and the site that it uses."""

    venv: Path
    site: Site
    tokens: dict[str, str]

    def shell(
        self, script: str, folder: Path, typed: str = "", **variables: str
    ) -> subprocess.CompletedProcess[str]:
        """Run a script of the guide in `folder`, with the site's URL in place of the example."""
        environment = {
            **{k: v for k, v in os.environ.items() if k in ("HOME", "TMPDIR")},
            "PATH": f"{self.venv / 'bin'}{os.pathsep}{os.environ['PATH']}",
            "PIP_CONSTRAINT": str(CONSTRAINTS),
            "PACMAN_CONFIG_DIR": str(folder.parent / "config"),
            **{k: v.replace(EXAMPLE_URL, self.site.url) for k, v in variables.items()},
        }
        return subprocess.run(
            ["bash", "-e", "-c", script.replace(EXAMPLE_URL, self.site.url)],
            cwd=folder,
            env=environment,
            input=typed,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )

    def submissions(self, username: str) -> list[tuple[Any, ...]]:
        """Return the state and the note of each submission that the user made."""
        query = """
            SELECT state, note FROM agents_agent
            WHERE uploaded_by_id = (SELECT id FROM accounts_user WHERE username = ?) ORDER BY id
        """
        return self.site.rows(query, username)


@pytest.fixture(scope="module")
def computer(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Computer]:
    """Yield a computer on which the four commands have run as bob, in an empty environment."""
    folder = tmp_path_factory.mktemp("computer")
    with Site(tmp_path_factory.mktemp("site"), WHOLE_MATCHES="0") as site:
        lines = site.run("-c", CREATE_STUDENTS, site.url).splitlines()
        run(folder, sys.executable, "-m", "venv", "pacman")
        found = Computer(folder / "pacman", site, dict(map(str.split, lines)))
        commands = code_block("Submit in four commands")
        assert len(commands.splitlines()) == 4
        done = found.shell(commands, new_folder(folder), typed=f"{found.tokens['bob']}\n")
        assert done.returncode == 0, done.stdout
        yield found


def new_folder(parent: Path) -> Path:
    (parent / "work").mkdir()
    return parent / "work"


@pytest.mark.stack
@on_the_site
def test_four_commands_lead_to_an_accepted_submission(computer: Computer) -> None:
    assert computer.submissions("bob") == [("ready", "")]
    installed = {path.name for path in computer.venv.glob("lib/*/site-packages/*")}
    assert "pacman_engine" in installed
    assert not installed & {"django", "ninja", "pydantic"}


@pytest.mark.stack
@on_the_site
def test_pip_installs_the_current_package_from_an_older_url(
    computer: Computer, tmp_path: Path
) -> None:
    install = code_block("Submit in four commands").splitlines()[0]
    outdated = re.sub(r"-[\d.]+-py3", "-0.0.1-py3", install)
    done = computer.shell(f"{outdated} --no-deps --no-compile --target .", tmp_path)
    assert (tmp_path / f"pacman_tournament-{__version__}.dist-info").is_dir(), done.stdout


@pytest.mark.stack
@on_the_site
@pytest.mark.parametrize(("steps_of", "user"), [(github_steps, "eve"), (gitlab_steps, "kim")])
def test_a_workflow_submits_each_commit_once(
    computer: Computer, tmp_path: Path, steps_of: Any, user: str
) -> None:
    repository = new_folder(tmp_path)
    run(repository, "git", "init", "-q")
    run(repository, computer.venv / "bin" / "pacman-engine", "new", "myteam")

    def commit(subject: str) -> None:
        run(repository, "git", "add", "--all")
        author = ("-c", "user.name=T", "-c", "user.email=t@uni.example")
        run(repository, "git", *author, "commit", "-q", "-m", subject, "-m", "The body.")

    def run_job(name: str) -> int:
        """Run the job in a new clone and without saved settings, and return its exit code."""
        checkout = tmp_path / name / "checkout"
        run(tmp_path, "git", "clone", "-q", repository, checkout)
        for script, variables in steps_of(computer.tokens[user]):
            done = computer.shell(script, checkout, **variables)
            print(done.stdout)
            assert computer.tokens[user] not in done.stdout
            if done.returncode:
                break
        assert not (checkout / "injected").exists()
        return done.returncode

    commit(AWKWARD_SUBJECT)
    accepted = ("ready", f"{AWKWARD_SUBJECT[:99]}…")
    assert run_job("push") == run_job("re-run") == 0
    assert computer.submissions(user) == [accepted]

    (repository / "myteam" / "myTeam.py").write_text("def createTeam(a, b, red):\n    1 / 0\n")
    commit("Break the team")
    assert run_job("broken") == 1
    assert computer.submissions(user) == [accepted, ("rejected", "Break the team")]


def test_the_workflows_submit_only_the_default_branch_and_one_run_at_a_time() -> None:
    github, gitlab = load_workflow("GitHub Actions"), load_workflow("GitLab CI")["submit"]
    assert (github["on"], github["permissions"]) == ("push", {"contents": "read"})
    assert "default_branch" in github["jobs"]["submit"]["if"]
    assert github["jobs"]["submit"]["concurrency"]
    assert gitlab["rules"] == [{"if": "$CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH"}]
    assert gitlab["resource_group"]


@pytest.mark.conda
def test_actionlint_accepts_the_github_workflow(tmp_path: Path) -> None:
    (tmp_path / "submit.yml").write_text(code_block("GitHub Actions"), "utf-8")
    assert_actionlint_accepts(tmp_path / "submit.yml")
