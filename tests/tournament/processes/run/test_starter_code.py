"""Tests that a run's similarity check ignores the code that the course handed out."""

import re

import pytest

from tests.made_up_classes import COURSE_STARTER, SAMPLE_TEAM, functions
from tests.tournament.processes.run.test_game import files, options  # noqa: F401 - a fixture
from tournament.processes.run.errors import RunError
from tournament.processes.run.starter_code import read_starter_code

# ruff: noqa: F811 - `files` is a fixture


def test_only_this_runs_baselines_and_starter_code_are_ignored(workspace):
    def pairs(*arguments):
        workspace.run("--check-only", *arguments)
        index = (report / "index.html").read_text("utf-8")
        assert all((report / link).is_file() for link in re.findall(r'href="([^"#]+)"', index))
        return len(list(report.glob("pair-*")))

    report = workspace.private / "similarity"
    for number, base in enumerate([SAMPLE_TEAM, COURSE_STARTER] * 2):
        workspace.write(f"teams/team{number}/myTeam.py", base + functions(number, 2))
    workspace.write("course/baselineTeam.py", f"import missing\n{SAMPLE_TEAM}")
    workspace.write("course/start/myTeam.py", COURSE_STARTER)
    workspace.write("course/course.toml", 'starter-code = "start"')
    assert pairs("--baselines", "course/baselineTeam.py", "--config", "course/course.toml") == 0
    assert pairs("--starter-code", "course/start/myTeam.py") == 1


@pytest.mark.parametrize("path", ["nowhere.py", "empty", "teams", ".", "web"])
def test_bad_starter_code_is_refused(files, path):
    files.write("teams/owls/myTeam.py", SAMPLE_TEAM)
    files.write("web/public/myTeam.py", SAMPLE_TEAM)
    files.write("empty/notes.txt", "")
    with pytest.raises(RunError, match=r"^--starter-code: "):
        read_starter_code(options("--starter-code", path, "--references", "web/public"))
