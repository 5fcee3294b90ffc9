"""Tests for /metrics and for the metrics that come from the database."""

from __future__ import annotations

import re
from datetime import timedelta
from types import SimpleNamespace

import pytest
from django.core.exceptions import ImproperlyConfigured
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone
from prometheus_client import generate_latest

from tests.tournament.factories import finish_job
from tests.tournament.web.monitoring.conftest import AUTHORISED, TOKEN, parse
from tests.tournament.web.stalls.test_background import uploads
from tests.tournament.web.stalls.test_master_work import dispute, practice, running
from tournament.core import env
from tournament.core.background import work
from tournament.domain.accounts.models import PasswordResetMail
from tournament.domain.agents.models import Check
from tournament.pipeline import controls
from tournament.pipeline.dispatch import claims
from tournament.volunteers.models import Host, Result, Workunit
from tournament.volunteers.states import Outcome, ServerState
from tournament.web.monitoring import readiness
from tournament.web.monitoring.metrics import database_metrics

MINUTE = timedelta(minutes=1)


def samples():
    return parse(generate_latest(SimpleNamespace(collect=database_metrics)).decode())


def queue(name):
    """Return a queue's numbers of items and its age, leaving out those that are zero."""
    found = samples()
    states = {key[2]: n for key, n in found.items() if key[:2] == ("pacman_queue_items", name)}
    values = {**states, "age": found["pacman_queue_oldest_age_seconds", name]}
    return {key: value for key, value in values.items() if value}


@pytest.mark.parametrize("header", ["", "Bearer", "Bearer wrong", f"Basic {TOKEN}", "Bearer ü"])
def test_metrics_need_the_token(client, header):
    response = client.get(f"/metrics?token={TOKEN}", headers={"Authorization": header})
    assert response.status_code == 401
    assert response["WWW-Authenticate"].startswith("Bearer")


def test_metrics_are_off_without_a_token(client, settings):
    settings.METRICS_TOKEN = ""
    assert client.get("/metrics", headers={"Authorization": "Bearer "}).status_code == 404


@pytest.mark.parametrize("token", ["short", "long enough, but with spaces", "ü" * 20])
def test_an_unusable_token_is_rejected_without_printing_it(monkeypatch, token):
    monkeypatch.setenv("METRICS_TOKEN", token)
    with pytest.raises(ImproperlyConfigured) as raised:
        env.bearer_token("METRICS_TOKEN")
    assert token not in str(raised.value)


def test_a_scrape_has_the_documented_metrics_and_no_names(
    database_file, heartbeat, client, settings
):
    settings.BACKUP_DIR = settings.VAR
    running("Secret cup")
    text = client.get("/metrics", headers=AUTHORISED).text
    assert "secret" not in text.lower()
    found = parse(text)
    assert found["pacman_check_ok", "work"] == 1
    assert found["pacman_disk_size_bytes", "data"] > 0
    for process in ("master", "worker"):
        assert found["pacman_heartbeat_timestamp_seconds", process] == timezone.now().timestamp()
    page = (settings.PAGES / "docs" / "maintenance.md").read_text("utf-8")
    documented = set(re.findall(r"^\| `(pacman_\w+)`", page, re.MULTILINE))
    assert documented == set(re.findall(r"^# TYPE (\w+)", text, re.MULTILINE))
    queues = {key[1] for key in found if key[0] == "pacman_queue_items"}
    assert [name for name in queues if f"`{name}`" not in page] == []


def test_a_scrape_reports_an_unusable_database(client, monkeypatch):
    monkeypatch.setitem(readiness.CHECKS, "database", lambda: ["down"])
    found = parse(client.get("/metrics", headers=AUTHORISED).text)
    checks = {key[1]: value for key, value in found.items() if key[0] == "pacman_check_ok"}
    assert checks == {"disk": 1, "database": 0}
    assert ("pacman_disk_free_bytes", "data") in found


@pytest.mark.database
@pytest.mark.usefixtures("db")
class TestDatabaseMetrics:
    def test_background_tasks_are_counted_by_state(self, clock):
        assert queue("checks") == {}
        first, second, *_ = uploads(4)
        work.claim(Check, first.pk)
        work.fail(work.claim(Check, second.pk), "broken", permanent=True)
        clock.shift(MINUTE)
        assert queue("checks") == {"waiting": 2, "running": 1, "failed": 1, "age": 60}
        clock.shift(work.LEASE)
        assert queue("checks") == {"waiting": 3, "failed": 1, "age": 240}

    def test_an_email_waits_only_from_its_retry_time(self, clock, heartbeat, bob):
        PasswordResetMail.objects.create(user=bob, retry_at=timezone.now() + 10 * MINUTE)
        clock.shift(9 * MINUTE)
        heartbeat()
        assert queue("password-resets") == {"deferred": 1}
        clock.shift(2 * MINUTE)
        assert queue("password-resets") == {"waiting": 1, "age": 120}

    def test_jobs_and_practice_wait_only_while_they_may_start(self, clock):
        cup = running(teams=3)
        practice()
        cup.jobs.update(created_at=timezone.now())
        claims.claim_jobs(owner="a master", limit=1)
        clock.shift(MINUTE)
        assert queue("jobs") == {"waiting": 2, "running": 1, "age": 60}
        assert queue("practice") == {"deferred": 1}
        controls.pause(tournament=cup, actor=None)
        clock.shift(60 * MINUTE)
        assert not {"waiting", "age"} & set(queue("jobs"))
        assert queue("jobs")["deferred"] >= 2
        assert set(queue("practice")) == {"waiting", "age"}
        controls.resume(tournament=cup, actor=None)
        assert queue("jobs").get("age", 0) < 60

    def test_disputes_and_matches_are_counted(self, clock):
        dispute()
        clock.shift(MINUTE)
        assert queue("disputes") == {"waiting": 1, "age": 60}
        assert samples()["pacman_matches", "tournament"] == 3
        assert samples()["pacman_tournaments", "finished"] == 1

    def test_hosts_and_their_queues_are_counted(self, clock, ada):
        now = timezone.now().timestamp()
        Host.objects.create(user=ada, last_rpc=now, ncpus=8)
        Host.objects.create(user=ada, last_rpc=0, ncpus=4)
        workunit = Workunit.objects.create(created=now, transition_time=now, need_validate=True)
        for name, fields in {
            "unsent": {},
            "sent": {"server_state": ServerState.IN_PROGRESS},
            "returned": {"server_state": ServerState.OVER, "outcome": Outcome.SUCCESS},
        }.items():
            times = {"created": now - 30, "received": now - 5}
            Result.objects.create(name=name, workunit=workunit, **times, **fields)
        assert queue("volunteers") == {"waiting": 1, "running": 1, "age": 30}
        assert queue("validation") == {"waiting": 1, "age": 5}
        found = samples()
        assert found["pacman_volunteer_hosts", "available"] == 1
        assert found["pacman_volunteer_hosts", "unavailable"] == 1
        assert found[("pacman_volunteer_cores",)] == 8

    def test_the_number_of_queries_does_not_grow_with_the_rows(self):
        counts = []
        for name, size in (("Small cup", 3), ("Large cup", 8)):
            finish_job(running(name, teams=size).jobs.first())
            uploads(size)
            practice()
            with CaptureQueriesContext(connection) as queries:
                database_metrics()
            counts.append(len(queries))
        assert counts[0] == counts[1]
