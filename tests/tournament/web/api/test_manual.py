"""Tests that the examples and the error table in docs/rest-api.md match the API."""

import ast
import os
import re
import subprocess
import sys

import pytest

from tests.live_site import ROOT, Site
from tests.subprocesses import WAIT_TIMEOUT
from tournament.web.api.problems import generic_problem

PAGE = (ROOT / "docs" / "rest-api.md").read_text("utf-8")
SET_UP = """
from tests import seed_site
from tests.tournament.web.api.clients import token_for
from tournament.classroom.teams.membership import create_team
from tournament.domain.accounts.models import User
from tournament.domain.courses.models import FIRST

seed_site.people()
seed_site.teams("bob", "Owls", "baseline", "eve", "Hares", "baseline")
create_team(user=User.objects.get(username="kim"), name="Larks", course=FIRST)
print(token_for(User.objects.get(username="ada"), "staff"))
"""


def codes_in(source):
    """Return the error codes with which a module creates a `Problem`."""
    nodes = list(ast.walk(ast.parse(source)))
    calls = [one for one in nodes if isinstance(one, ast.Call) and len(one.args) > 1]
    values = [one.args[1] for one in calls if re.search(r"\bProblem$", ast.unparse(one.func))]
    values += [
        one.value
        for one in nodes
        if isinstance(one, ast.Assign) and ast.unparse(one.targets[0]) == "code"
    ]
    constants = (one for value in values for one in ast.walk(value))
    return {one.value for one in constants if isinstance(one, ast.Constant)}


def test_the_error_table_lists_exactly_the_codes_of_the_api():
    sources = (path.read_text("utf-8") for path in (ROOT / "tournament").rglob("*.py"))
    used = {code for source in sources if "Problem(" in source for code in codes_in(source)}
    used |= {generic_problem(status).code for status in (400, 404, 405, 413, 500, 503)}
    assert set(re.findall(r"^\| `([a-z-]+)` \| \d{3}", PAGE, re.MULTILINE)) == used


@pytest.mark.stack
def test_the_script_does_an_instructors_week(tmp_path):
    (script,) = re.findall(r"```python\n(.*?)```", PAGE, re.DOTALL)
    (tmp_path / "week.py").write_text(script)
    with Site(tmp_path, WHOLE_MATCHES="0") as site:
        token = site.run("manage.py", "shell", "--command", SET_UP).split()[-1]
        ready = "SELECT COUNT(*) FROM agents_agent WHERE state = 'ready'"
        site.wait_for(lambda: site.value(ready) == 2, "both submissions are accepted")
        done = subprocess.run(
            [sys.executable, "week.py", "first"],
            cwd=tmp_path,
            env={**os.environ, "PACMAN_SITE": site.url, "PACMAN_TOKEN": token, "no_proxy": "*"},
            capture_output=True,
            text=True,
            timeout=3 * WAIT_TIMEOUT,
        )
        assert done.returncode == 0, done.stdout + done.stderr + site.log()
        assert site.rows("SELECT state, shown_until FROM tournaments_tournament") == [
            ("finished", None)
        ]
        assert site.rows("SELECT moves > 0 FROM tournaments_match") == [(1,)] * 3
        assert site.rows(
            "SELECT name FROM tournaments_extension JOIN agents_team t ON t.id = team_id"
        ) == [("Larks",)]
        stored = site.rows("SELECT value FROM grades_grade")
    missing, *rows = (line.split() for line in done.stdout.splitlines())
    assert missing[-1] == "larks"
    assert {row[1] for row in rows[:2]} == {"Owls", "Hares"}
    assert {row[0] for row in rows[2:]} == {"bob", "eve"}
    assert sorted(float(row[1]) for row in rows[2:]) == sorted(value for (value,) in stored)
    assert float(rows[2][1]) > 40
