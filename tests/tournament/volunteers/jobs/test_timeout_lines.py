"""Tests for the lines of timeouts in jobs that volunteers played inside the runtime image."""

from __future__ import annotations

import shutil

import pytest
from django.urls import reverse

from pacman_engine.runtime import find_image
from pymw_bridge.boinc.task_documents import read_output
from tests.pacman_engine.in_image import sandbox_runtime
from tests.pacman_engine.match.timeout_teams import marked_line, team
from tests.pymw_bridge.boinc import scripted_hosts
from tests.tournament.pipeline.real_tournament import make_builtin_teams, started_tournament
from tests.tournament.pipeline.test_timeout_searches import finish_searches, results
from tests.tournament.volunteers.jobs.test_tournaments import finished, instructor, trusted
from tournament.core.files import store
from tournament.domain.tournaments.models import Fault, Job
from tournament.volunteers.jobs.output_check import MAX_OUTPUT_BYTES

pytestmark = pytest.mark.django_db(transaction=True)


@pytest.fixture
def hosts(project, monkeypatch, tmp_path_factory):
    """Two hosts that run the referee inside the runtime image, as the volunteer app does.

    One is trusted, so the server does not play a job with a fault itself.
    """

    def compute(document, files, report):
        slot = tmp_path_factory.mktemp("slot")
        for name, path in files.items():
            shutil.copy(path, slot / name)
        status, output = sandbox_runtime.Host(slot, find_image(document.image)).run()
        assert status == "done", output
        return read_output(output, MAX_OUTPUT_BYTES)

    monkeypatch.setattr(scripted_hosts, "compute", compute)
    return [project.host("vera"), trusted(project.host("viktor"))]


@pytest.mark.parametrize("call", ["act", "start"])
def test_a_timeout_on_a_volunteers_host_gets_its_line(call, hosts, master, client, finish_work):
    archive = team(**{call: "time.sleep(60)  # here"})
    teams = make_builtin_teams("sleeper", "baseline")
    teams[0].agents.update(sha256=store.put(archive.to_zip()))
    master.until(finished(started_tournament(teams, computed_by="volunteers")), *hosts)
    assert Job.objects.get().hosts == sorted(host.hostid for host in hosts)

    before = results()
    finish_searches(finish_work)

    assert results() == before
    assert Fault.objects.count() == 3
    client.force_login(instructor())
    for fault in Fault.objects.all():
        log = client.get(reverse("replays:notes", args=[fault.match_id, fault.side]))
        assert f"line {marked_line(archive)}" in log.text
        assert not fault.location.get("is_inferred")
