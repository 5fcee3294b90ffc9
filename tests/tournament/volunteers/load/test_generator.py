"""Tests that run the load generator against a real site and compare its counts with the
database.
"""

from __future__ import annotations

import json
import sqlite3
from contextlib import closing

import pytest

from benchmarks.load import sample_job
from benchmarks.load.site import Generator, MeasuredSite
from pymw_bridge.boinc.states import Outcome, ServerState
from tests.migrated_db import copy_migrated_db

pytestmark = [pytest.mark.stack, pytest.mark.xdist_group("load")]

HOSTS, WORKUNITS, WANTED = 10, 50, 4


@pytest.fixture(scope="module")
def job():
    return sample_job.play()


@pytest.fixture(scope="module")
def loaded(tmp_path_factory, job):
    """Send simulated volunteer traffic to a site, and yield (site, closed-loop figures, open-loop
    figures).

    The closed-loop run has a fixed number of concurrent clients. The open-loop run has a fixed
    request rate.
    """
    folder = tmp_path_factory.mktemp("load")
    copy_migrated_db(folder / "var")
    with MeasuredSite(folder) as site:
        hosts = site.add_hosts(HOSTS)
        site.add_workunits(WORKUNITS)
        site.serve()
        with Generator(site, hosts, job.output, wanted=WANTED) as clients:
            closed = clients.closed(concurrency=2, visits=2 * HOSTS)
            opened = clients.open(rate=20.0, seconds=0.4)  # fewer visits than hosts
        yield site, closed, opened


def total_of(figures, what):
    return round(sum(figures[what]) * figures["seconds"] / len(figures[what]))


def results(site, condition, *values):
    path = f"{site.environment['VAR_DIR']}/site.sqlite3"
    query = f"SELECT COUNT(*) FROM volunteers_result WHERE {condition}"
    with closing(sqlite3.connect(path, timeout=30)) as connection:
        return connection.execute(query, values).fetchone()[0]


def test_every_scheduler_request_is_answered(loaded):
    _, closed, opened = loaded
    assert closed["failures"] == opened["failures"] == 0, (closed["errors"], opened["errors"])
    assert closed["requests"]["scheduler"] * closed["seconds"] == pytest.approx(2 * HOSTS)


def test_reported_results_were_uploaded_and_stored(loaded):
    site, closed, _ = loaded
    over = results(site, "server_state = ? AND outcome = ?", ServerState.OVER, Outcome.SUCCESS)
    in_progress = results(site, "server_state = ?", ServerState.IN_PROGRESS)
    uploads = closed["requests"]["upload"] * closed["seconds"]
    assert total_of(closed, "reported") == pytest.approx(uploads)
    assert 0 < total_of(closed, "reported") <= over
    assert total_of(closed, "sent") <= over + in_progress <= 2 * WORKUNITS
    assert closed["cpu"] > 0


def test_nobody_computes_the_same_workunit_twice(loaded):
    site, _, _ = loaded
    doubles = "workunit_id IN (SELECT workunit_id FROM volunteers_result WHERE user_id IS NOT NULL"
    assert results(site, f"{doubles} GROUP BY workunit_id, user_id HAVING COUNT(*) > 1)") == 0


def test_reported_results_are_confirmed_by_resimulation(loaded, job, tmp_path):
    site, _, _ = loaded
    spec = tmp_path / "spec.json"
    spec.write_text(json.dumps(job.spec), "utf-8")
    figures = json.loads(site.run("-m", "benchmarks.load.validation_cli", str(spec), "2"))
    assert figures["results"] == 4
    assert figures["cpu"] > 0
