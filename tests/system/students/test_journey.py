"""A student's work in a course, with the oldest and the newest Python, on Linux and under Wine.

The steps are tests of their own, in `steps/`, which run on the student's computer. Run one of them
by naming it in `STEPS`, as for pytest's `-k`.
"""

from __future__ import annotations

import shutil

import pytest

from tests.live_site import Site
from tests.system.students.computers import COMPUTERS, WITH_SITE_FILES, new_computer
from tournament.web.pages.student_package import WHEEL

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


@pytest.fixture(scope="module")
def course(tmp_path_factory):
    """Return a stopped site that has played a tournament, a copy of its data, and a token."""
    folder = tmp_path_factory.mktemp("course")
    with Site(folder) as site:
        token = site.run("-c", CREATE_COURSE, site.url, str(folder / "myTeam.py")).strip()
        ready = "SELECT COUNT(*) FROM agents_agent WHERE state = 'ready'"
        site.wait_for(lambda: site.value(ready) == 2, "both teams are checked")
        site.run("-m", "tests.seed_site", "start", "Week 1", "120", "server")
        state = "SELECT state FROM tournaments_tournament"
        site.wait_for(lambda: site.value(state) == "finished", "the tournament has finished")
    return site, site.var.rename(folder / "saved"), token


@pytest.mark.conda
@pytest.mark.stack
@pytest.mark.long
@pytest.mark.parametrize("name", COMPUTERS)
def test_a_student_works_in_a_course_from_their_own_computer(name, course, tmp_path):
    site, saved, token = course
    shutil.rmtree(site.var, ignore_errors=True)
    shutil.copytree(saved, site.var)
    with new_computer(name, tmp_path) as computer, site:
        computer.install(f"{site.url}/kit/{WHEEL}")
        selection = " or ".join(["with_site.py", *WITH_SITE_FILES])
        variables = {"COURSE_URL": site.url, "COURSE_TOKEN": token}
        computer.take_steps(["with_site.py", "without_site.py"], selection, **variables)
