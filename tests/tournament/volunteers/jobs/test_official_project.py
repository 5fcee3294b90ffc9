"""Tests for tournaments that are computed through an external project that runs the official BOINC
server.
"""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from pacman_engine import ENGINE_VERSION
from pymw_bridge.boinc.task_documents import pack_output
from pymw_bridge.codec import ResultDocument
from tests.pymw_bridge.boinc.official.fake_server import KEY, Project, served
from tests.pymw_bridge.boinc.official.hosts import play_all
from tests.tournament.pipeline.real_tournament import make_builtin_teams, started_tournament
from tests.tournament.volunteers.jobs.site_project import DrivenMaster
from tests.tournament.volunteers.jobs.test_tournaments import finished
from tournament.pipeline.dispatch.dispatcher import MasterStopped
from tournament.processes.master import run_master
from tournament.volunteers.project import APPS

pytestmark = pytest.mark.django_db(transaction=True)


@pytest.fixture
def project(database_file, settings):
    """Start and yield a fake external BOINC project that accepts files as large as the runtime
    image.
    """
    project = Project(apps=(APPS[ENGINE_VERSION],), max_file_bytes=10**9, max_request_bytes=10**9)
    with served(project) as url:
        settings.PYMW_INTERFACE = "official"
        settings.PYMW_OFFICIAL_PROJECT, settings.PYMW_OFFICIAL_KEY = url, KEY
        yield project


@pytest.fixture
def master(project):
    made = DrivenMaster("official")
    yield made
    made.leave()


def test_the_projects_hosts_play_a_tournament(project, master):
    cup = started_tournament(make_builtin_teams("baseline", "greedy"), computed_by="project")
    master.until(finished(cup), SimpleNamespace(step=lambda: play_all(project)))
    (job,) = project.jobs.values()
    assert (job.status, len(job.outputs)) == ("DONE", 2)


def test_the_server_plays_a_job_whose_results_were_forged(project, master):
    def lie():
        while job := project.next_job():
            project.end(job, pack_output(ResultDocument(ok=True, value={"winner": "red"})))

    cup = started_tournament(make_builtin_teams("baseline", "greedy"), computed_by="project")
    master.until(finished(cup), SimpleNamespace(step=lie))
    assert len(project.jobs) == 3


def test_a_project_that_rejects_the_site_stops_the_master(project):
    project.submitters = ()
    with pytest.raises(MasterStopped, match="not allowed to submit jobs"):
        run_master(stop=None, workers=1)
