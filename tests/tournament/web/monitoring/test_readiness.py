"""Tests for the readiness checks and for the endpoints /healthz and /readyz."""

from __future__ import annotations

import logging
import threading
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta

import pytest
from django.db.migrations.recorder import MigrationRecorder
from django.urls import Resolver404, resolve

from tests.tournament.factories import make_tournament
from tests.tournament.web.monitoring.conftest import AUTHORISED
from tests.tournament.web.stalls.test_background import uploads
from tests.tournament.web.stalls.test_master_work import running
from tournament.core.files import disk
from tournament.domain.agents.models import Check
from tournament.domain.tournaments import master_lease
from tournament.web.monitoring import readiness
from tournament.web.monitoring.middleware import ENDPOINTS
from tournament.web.stalls.background import record_sweep

ALL_OK = dict.fromkeys(("disk", "database", "master", "worker", "work"), "ok")
NO_DATABASE = {**dict.fromkeys(ALL_OK, "unknown"), "disk": "ok", "database": "failed"}


def failed():
    return {name for name, result in readiness.run_checks() if not result.is_ok}


@pytest.fixture
def checks(monkeypatch):
    """Replace the checks with ones that pass, and return them for the test to change."""
    replaced = dict.fromkeys(readiness.CHECKS, list)
    monkeypatch.setattr(readiness, "CHECKS", replaced)
    return replaced


def test_liveness_needs_no_database_or_session(client):
    for response in (client.get("/healthz"), client.head("/healthz")):
        assert response.status_code == 200
        assert response["Cache-Control"] == "no-store"
        assert not response.cookies


@pytest.mark.parametrize("path", ENDPOINTS)
def test_endpoints_answer_plain_http_on_any_host_and_hide_no_page(client, settings, checks, path):
    checks["database"] = lambda: ["down"]
    settings.SECURE_SSL_REDIRECT = True
    response = client.get(path, headers={"Host": "web_1:8000", **AUTHORISED})
    assert response.status_code == (503 if path == "/readyz" else 200)
    assert client.post(path).status_code == 405
    for taken in (path, f"{path}/"):
        with pytest.raises(Resolver404):
            resolve(taken)


@pytest.mark.database
def test_an_idle_site_is_ready(database_file, heartbeat, client):
    response = client.get("/readyz")
    assert (response.status_code, response.json()) == (200, {"status": "ok", "checks": ALL_OK})


def test_a_process_fails_its_check_when_its_heartbeat_stops(heartbeat, clock):
    clock.shift(timedelta(seconds=45))
    assert failed() == {"master"}
    clock.shift(timedelta(seconds=45))
    assert failed() == {"master", "worker"}
    heartbeat()
    assert failed() == set()


@pytest.mark.parametrize("queue", [running, lambda: uploads(1)])
def test_stalled_work_fails_although_the_processes_run(heartbeat, clock, queue):
    queue()
    assert failed() == set()
    clock.shift(timedelta(hours=1))
    heartbeat()
    assert failed() == {"work"}


def test_work_that_waits_for_an_instructor_does_not_fail(heartbeat, clock):
    make_tournament(state="paused")
    uploads(1)
    Check.objects.update(state="failed")
    clock.shift(timedelta(days=1))
    heartbeat()
    assert failed() == set()


@pytest.mark.parametrize("interface", ["celery", "boinc", "fallback", "official"])
def test_a_site_that_plays_elsewhere_needs_a_worker_once_it_has_had_one(
    db, clock, settings, interface
):
    owner = master_lease.acquire(interface=interface, workers=1)
    assert failed() == {"worker"}
    settings.PYMW_INTERFACE = interface
    assert failed() == set()
    record_sweep()
    clock.shift(timedelta(minutes=2))
    master_lease.renew(owner)
    assert failed() == {"worker"}


def test_an_unapplied_migration_fails_the_database_check(heartbeat):
    MigrationRecorder.Migration.objects.filter(app="sessions").delete()
    assert failed() == {"database"}


def test_a_full_or_missing_volume_fails_the_disk_check(heartbeat, settings, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setattr(disk, "MIN_FREE_BYTES", 2**70)
        assert failed() == {"disk"}
    settings.VAR /= "not-mounted"
    assert failed() == {"disk"}


def test_only_callers_with_the_token_see_why_a_check_failed(client, checks, settings):
    def connect():
        raise OSError("cannot reach db.internal")

    checks["database"] = connect
    assert "db.internal" in client.get("/readyz", headers=AUTHORISED).text
    for token, header in ((settings.METRICS_TOKEN, "Bearer wrong"), ("", "Bearer ")):
        settings.METRICS_TOKEN = token
        response = client.get("/readyz", headers={"Authorization": header})
        assert response.status_code == 503
        assert response.json() == {"status": "failed", "checks": NO_DATABASE}


def test_a_caller_can_choose_the_checks(client, checks):
    checks["work"] = lambda: ["stalled"]
    response = client.get("/readyz?check=database&check=disk")
    assert response.status_code == 200
    assert set(response.json()["checks"]) == {"database", "disk"}
    assert client.get("/readyz?check=work").status_code == 503
    assert client.get("/readyz?check=databse").status_code == 400


def test_a_failure_is_logged_once_and_not_as_an_error(client, checks, caplog):
    checks["master"] = lambda: ["stopped"]
    for _ in range(3):
        client.get("/readyz")
    assert [record.levelno for record in caplog.records] == [logging.WARNING]


def test_callers_share_one_run_of_the_checks(checks, monkeypatch):
    monkeypatch.setattr(readiness, "MAX_AGE", 600.0)
    runs = []
    checks["work"] = lambda: runs.append(1) or []
    with ThreadPoolExecutor(8) as threads:
        list(threads.map(lambda _: readiness.results(), range(40)))
    assert len(runs) == 1


def test_a_database_that_hangs_fails_and_is_tried_again_later(client, checks, monkeypatch):
    connecting, answer = threading.Event(), threading.Event()
    checks["database"] = lambda: connecting.set() or (answer.wait() and [])
    monkeypatch.setattr(readiness, "TIMEOUT", 0.0)
    try:
        assert client.get("/readyz").status_code == 503
        assert connecting.wait(600)
        checks["database"] = list
        assert client.get("/readyz").json()["checks"] == NO_DATABASE
        monkeypatch.setattr(readiness, "TIMEOUT", 600.0)
        monkeypatch.setattr(readiness, "RETRY_AFTER", 0.0)
        assert client.get("/readyz").status_code == 200
    finally:
        answer.set()
