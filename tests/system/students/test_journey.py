"""A student's whole work, with the oldest and the newest Python, on Linux and on Windows's Python.

The steps are tests of their own, in `steps/`, which run on the student's computer. Run one of them
by naming it in `STEPS`, as for pytest's `-k`.
"""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from tests.live_site import Site
from tests.system.students.computers import new_computer, pinned
from tournament.web.pages.student_package import WHEEL

STEPS = Path(__file__).with_name("steps")
CREATE_COURSE = """
import sys
from datetime import timedelta
from pathlib import Path

import django

django.setup()
from django.conf import settings
from django.utils import timezone

from pacman_engine.teams.library import Library
from tests import seed_site
from tests.system.students.steps.teams import COURSE_TEAM, LIBRARY
from tournament.domain.accounts.models import User
from tournament.domain.accounts.tokens import create_token
from tournament.pipeline.games import change_game

settings.SITE_URL, team = sys.argv[1], Path(sys.argv[2])
seed_site.people()
library = Library({name: text.encode() for name, text in LIBRARY.items()})
change_game(1, None, rules="full-sight", length=120, library=library)
team.write_text(COURSE_TEAM, "utf-8")
seed_site.teams("bob", "Night Owls", str(team), "eve", "Early Birds", "baseline")
bob, expiry = User.objects.get(username="bob"), timezone.now() + timedelta(days=7)
print(create_token(user=bob, name="Laptop", scopes=["submit"], expires_at=expiry)[1])
"""


def play_a_tournament(site: Site) -> None:
    ready = "SELECT COUNT(*) FROM agents_agent WHERE state = 'ready'"
    site.wait_for(lambda: site.value(ready) == 2, "both teams are checked")
    site.run("-m", "tests.seed_site", "start", "Week 1", "120", "server")
    state = "SELECT state FROM tournaments_tournament"
    site.wait_for(lambda: site.value(state) == "finished", "the tournament has finished")


@pytest.mark.conda
@pytest.mark.stack
@pytest.mark.long
@pytest.mark.parametrize("age", ["oldest", "newest"])
@pytest.mark.parametrize("system", ["linux", "windows"])
def test_a_student_works_on_their_own_computer(system, age, tmp_path):
    tools = pinned("pytest", "debugpy")
    packages = [*tools, *pinned("wasmtime", "componentize-py", "Pillow", "platformdirs")]
    with new_computer(f"{system}-{age}", tmp_path, packages) as computer, Site(tmp_path) as site:
        token = site.run("-c", CREATE_COURSE, site.url, str(tmp_path / "myTeam.py")).strip()
        play_a_tournament(site)

        computer.run(computer.python, "-m", "venv", "pacman")
        computer.run(computer.script("pip"), "install", f"{site.url}/kit/{WHEEL}")
        computer.run(computer.script("pip"), "install", "--no-compile", *tools)
        files = [computer.path(STEPS / name) for name in ("without_site.py", "with_site.py")]
        options = ["-k", os.environ.get("STEPS", ""), "--durations=5"]
        course = {"COURSE_URL": site.url, "COURSE_TOKEN": token}
        print(computer.run(computer.script("pytest"), *files, *options, **course))
