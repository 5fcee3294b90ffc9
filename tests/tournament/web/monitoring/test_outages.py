"""Tests of what visitors, monitoring systems and the log see during an outage."""

from __future__ import annotations

import errno
import logging
import shutil
import sqlite3
import tempfile
from datetime import timedelta
from io import StringIO

import pytest
from django.core.management import call_command
from django.db import OperationalError, connection
from django.test import Client

from tests.tournament.core.database.test_retries import archive, token_for
from tests.tournament.pipeline.dispatch.test_outages import DISK_FULL, GONE, raising
from tests.tournament.web.monitoring.conftest import AUTHORISED, parse
from tests.tournament.web.stalls.test_master_work import running
from tournament.__main__ import database_advice
from tournament.core.failures import outages
from tournament.core.failures.causes import cause_of
from tournament.core.files import store
from tournament.domain.tournaments import master_lease
from tournament.domain.tournaments.master_lease import Outage
from tournament.domain.tournaments.models import MasterSeat
from tournament.processes import probes
from tournament.web.agents.views import uploads
from tournament.web.monitoring import metrics, readiness
from tournament.web.stalls.report import site_stalls

JSON = {"Accept": "application/json"}


@pytest.fixture
def student(bob, bobs_team, client_of):
    client = client_of(bob)
    client.raise_request_exception = False
    return client


def upload(client, headers=None):
    return client.post("/my-team/upload/", {"file": archive(), "consent": "on"}, headers=headers)


def failing_statements(error, containing=""):
    def wrapper(execute, sql, *arguments):
        return raising(error)() if containing in sql else execute(sql, *arguments)

    return connection.execute_wrapper(wrapper)


def problems():
    return {name: " ".join(one.problems) for name, one in readiness.run_checks() if one.problems}


def doctor():
    output = StringIO()
    try:
        call_command("doctor", stdout=output)
    except SystemExit:
        return output.getvalue(), 1
    return output.getvalue(), 0


def test_every_way_in_answers_503_without_a_database_and_two_lines_are_logged(student, bob, caplog):
    api = Client(HTTP_AUTHORIZATION=f"Bearer {token_for(bob)}", raise_request_exception=False)
    with failing_statements(GONE):
        answers = [student.get(path) for path in ("/", "/my-team/", "/tournaments/") * 10]
        answers += [
            api.get("/api/v1/courses"),
            student.get("/lookup_account.php?email_addr=a@b.c&passwd_hash=" + "a" * 32),
        ]
        assert student.get("/healthz").status_code == 200
    assert {(one.status_code, one["Retry-After"]) for one in answers[:-1]} == {(503, "30")}
    assert answers[-1].status_code != 500
    assert answers[-2].json()["code"] == "unavailable"
    assert "database" in answers[-2].json()["detail"]
    assert "Can't connect" not in answers[0].text
    assert student.get("/my-team/").status_code == 200
    logged = [one for one in caplog.records if one.levelno >= logging.WARNING]
    assert [(one.levelno, one.exc_info) for one in logged] == [(logging.WARNING, None)] * 2


def test_an_upload_to_a_full_disk_says_that_it_was_not_stored(student, bob, bobs_team, monkeypatch):
    api = Client(HTTP_AUTHORIZATION=f"Bearer {token_for(bob)}", raise_request_exception=False)
    with monkeypatch.context() as patch:
        patch.setattr(store, "put", raising(DISK_FULL))
        texts = [
            upload(student).text,
            upload(student, JSON).json()["error"],
            api.post("/api/v1/courses/first/submissions", {"file": archive()}).json()["detail"],
        ]
        assert student.get("/my-team/").status_code == 200
        assert outages.has_any(), "a page that needs no disk does not end the outage"
    assert all("was not stored" in text and "disk" in text for text in texts)
    assert not bobs_team.agents.exists()


def test_an_upload_that_may_be_stored_is_not_called_lost(transactional_db, student, monkeypatch):
    with failing_statements(
        OperationalError(1114, "The table is full"),
        f"INTO {connection.ops.quote_name('agents_check')}",
    ):
        assert "was not stored" in upload(student).text
    monkeypatch.setattr(uploads, "redirect", raising(GONE))
    assert "may or may not" in upload(student).text


def test_a_wrong_statement_is_still_a_server_error(student, caplog):
    with failing_statements(OperationalError(1054, "Unknown column")):
        assert student.get("/my-team/").status_code == 500
    assert any(one.levelno == logging.ERROR and one.exc_info for one in caplog.records)


def test_the_cause_and_the_machine_are_named_everywhere(heartbeat, ada, client_of, clock):
    running()
    clock.shift(timedelta(hours=1))
    heartbeat()
    found = [Outage("disk", "The disk is full."), Outage("lab-machine", "No sandbox.", "<lab-7>")]
    master_lease.renew(MasterSeat.row().owner, found)
    assert list(problems()) == ["work"]
    assert "disk is full" in problems()["work"]
    assert "<lab-7>" in dict(readiness.run_checks())["work"].warnings[0]
    report, status = doctor()
    page = client_of(ada).get("/instructor/").text
    assert ("<lab-7>" in report, "&lt;lab-7&gt;" in page, status) == (True, True, 1)
    for text in (report, page):
        assert "disk is full" in text
        assert "No progress" not in text, "whose advice would be to restart the master"


def test_a_failing_lab_machine_is_a_warning_and_a_metric(database_file, heartbeat, client):
    master_lease.renew(MasterSeat.row().owner, [Outage("lab-machine", "No sandbox.", "lab-7")])
    assert "lab-7" not in client.get("/readyz").text
    answer = client.get("/readyz", headers=AUTHORISED)
    assert (answer.status_code, "lab-7" in answer.json()["warnings"][0]) == (200, True)
    samples = parse(client.get("/metrics", headers=AUTHORISED).text)
    assert samples["pacman_outage", "lab-machine", "lab-7"] == 1


def test_an_idle_site_notices_that_it_cannot_write(heartbeat, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setattr(tempfile, "NamedTemporaryFile", raising(OSError(errno.EROFS, "Read-only")))
        assert str(store.root()) in problems()["disk"]
        assert ("read-only" in doctor()[0], doctor()[1]) == (True, 1)
        loop_task = probes.Probes()
        loop_task.step()
        for thread in loop_task._threads.values():
            thread.join()
    assert [one.kind for one in outages.current()] == ["disk", "disk"]


def test_a_store_that_has_become_empty_is_an_outage_and_gets_no_files(student, heartbeat, tmp_path):
    name, away = store.put(b"moves"), tmp_path / "away"
    store.note_usage()
    store.root().rename(away)
    store.root().mkdir()
    assert "mounted" in problems()["disk"]
    assert (str(store.usage_marker()) in doctor()[0], doctor()[1]) == (True, 1)
    assert "was not stored" in upload(student).text
    for read in (store.get, store.path, store.has):
        with pytest.raises(OSError, match="not mounted") as caught:
            read(name)
        assert cause_of(caught.value), "so it counts against no check, trial or pairing"
    store.root().rmdir()
    away.rename(store.root())
    assert "disk" not in problems()
    assert upload(student).status_code == 302


def test_a_site_can_go_on_without_a_store_that_is_lost():
    name = store.put(b"moves")
    store.note_usage()
    shutil.rmtree(store.root())
    store.usage_marker().unlink()
    store.note_usage()
    assert not store.has(name)
    assert store.get(store.put(b"new")) == b"new"


def test_a_living_master_without_a_heartbeat_is_not_called_stopped(
    transactional_db, heartbeat, clock
):
    running()
    clock.shift(timedelta(minutes=2))
    assert "is running but" in problems()["master"]
    full = OperationalError("database or disk is full")
    full.__cause__ = sqlite3.OperationalError()
    full.__cause__.sqlite_errorname = "SQLITE_FULL"
    with failing_statements(full, f"SET {connection.ops.quote_name('taken_at')}"):
        said = [*(problems()[name] for name in ("master", "worker", "work")), doctor()[0]]
        said += [one.sentence for one in site_stalls()]
        gauges = {one.name: one.samples for one in metrics.database_metrics()}
        assert [one.labels["cause"] for one in gauges["pacman_outage"]] == ["database"]
    assert all("database cannot write" in text for text in said)
    master_lease.release(MasterSeat.row().owner)
    assert "is not running" in problems()["master"]


def test_a_database_server_that_is_down_is_not_blamed_on_the_password():
    assert "password" not in database_advice("Can't connect to server on 'db' (115)")
    assert "password" in database_advice("Access denied for user 'contest'")
