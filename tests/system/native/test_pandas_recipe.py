"""Test that the guide's recipe for pandas gives the site's own averages."""

import json
import os
import re
import subprocess
import sys

import pytest

from pacman_engine.match.analysis.figures import HABITS
from tests.live_site import ROOT
from tests.native_packages import real_packages
from tests.tournament.factories import make_teams
from tests.tournament.results.statistics.recorded import recorded_tournament, run_recounts
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import Job
from tournament.pipeline.job_controls import annul_job
from tournament.results.exports import tables
from tournament.results.statistics.overview import Overview

pytestmark = [pytest.mark.system, pytest.mark.django_db]


def test_the_recipe_gives_the_averages_of_the_statistics_page(tmp_path):
    teams = make_teams(4)
    for team, name in zip(teams, ("NA", "007", "猫头鹰, Ltd"), strict=False):
        Team.objects.filter(pk=team.pk).update(name=name)
    tournament = recorded_tournament(teams)
    annul_job(job=Job.objects.last(), actor=None, reason="Test")
    run_recounts()
    with tables.write(tournament, "matches", "csv") as export:
        (tmp_path / "matches.csv").write_bytes(export.read())
    guide = (ROOT / "docs" / "statistics.md").read_text("utf-8")
    (recipe,) = re.findall(r"```python\n(.*?)```", guide, re.DOTALL)
    done = subprocess.run(
        [sys.executable, "-W", "error", "-c", f"{recipe}print(style.to_json())"],
        cwd=tmp_path,
        env={**os.environ, "PYTHONPATH": str(real_packages())},
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stderr
    style, habits = json.loads(done.stdout.splitlines()[-1]), {one.label: one for one in HABITS}
    for column, label in (("attack_share", "Turns in attack"), ("deaths", "Deaths")):
        expected = {one.team.name: one.mean(habits[label]) for one in Overview([tournament]).teams}
        assert style[column] == pytest.approx(expected)
