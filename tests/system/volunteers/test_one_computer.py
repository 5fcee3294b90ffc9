"""Tests that an unmodified BOINC client computes a tournament for a real site."""

from __future__ import annotations

import json
import re

import pytest

from tests.pymw_bridge.boinc.real_client import RealClient
from tests.system.volunteers.client_helpers import attach, unfinished_task
from tests.system.volunteers.project_site import ProjectSite
from tests.system.volunteers.visitor import Visitor

pytestmark = [pytest.mark.stack, pytest.mark.journey, pytest.mark.long]
TIMEOUT = 600.0  # seconds; a slow computer needs minutes per job
TEAMS = (
    ("bob", "Night Owls", "pensive-greedy"),
    ("eve", "Early Birds", "wanderer"),
    ("kim", "Late Risers", "baseline"),
)
JOBS = 3


def shown_progress(site: ProjectSite, reader: Visitor, task: str) -> float:
    """Return the progress of a BOINC task as shown on its job's page, or 0 if none is shown."""
    query = """SELECT workunit.key FROM volunteers_workunit AS workunit
        JOIN volunteers_result AS result ON result.workunit_id = workunit.id
        WHERE result.name = %s"""
    key = str(site.value(query, task)).rpartition("#")[0]
    job = site.value("SELECT id FROM tournaments_job WHERE `key` = %s", key)
    found = re.search(r'<progress value="([\d.]+)"[^>]*"Progress on', reader.get(f"/jobs/{job}/"))
    return float(found[1]) if found else 0.0


def test_a_volunteers_computer_plays_a_complete_tournament(run_site, tmp_path):
    site = run_site()
    ada = site.people()
    ada.post("/new-course/", name="Another", best="0")  # with two courses, approval is per course
    assert site.value("SELECT COUNT(*) FROM courses_course") == 2
    site.enter(*TEAMS)
    (key,) = site.volunteer(ada, "vera")
    with RealClient(tmp_path / "client") as client:
        attach(client, f"{site.url}/", key, site.image())
        host = client.wait_for(lambda: site.host_of(key), "the project knows the host")
        ada.post(f"/volunteer/hosts/{host}/trust/")
        cup = site.start_tournament(200, "trusted")
        with unfinished_task(client, TIMEOUT) as task:
            progress = client.wait_for(
                lambda: shown_progress(site, ada, task.name), "the site shows progress"
            )
        client.wait_for(site.is_finished, "the tournament is finished", TIMEOUT)
    assert 0 < progress < 1
    (server,) = site.rows("SELECT id FROM volunteers_host WHERE user_id IS NULL")[0]
    hosts = [json.loads(row) for (row,) in site.rows("SELECT hosts FROM tournaments_job")]
    assert hosts == [[server, host]] * JOBS
    assert site.evidence() == site.local_evidence()
    check_leaderboard(ada, cup)


def check_leaderboard(reader: Visitor, cup: str) -> None:
    """Assert that all teams played all their jobs and that the page lists them in order
    of points.
    """
    standings = json.loads(reader.get(f"{cup}standings.json"))["standings"]
    assert [team["jobs"] for team in standings] == [2, 2, 2]
    ranked = sorted(standings, key=lambda team: -team["points"])
    names = re.findall(r'<th scope="row" class="name" data-value="([^"]+)"', reader.get(cup))
    assert names == [team["team"] for team in ranked]
    assert set(names) == {name for _, name, _ in TEAMS}
