"""The format of log lines, and the settings that control logging."""

from __future__ import annotations

import json
import logging
import os
import re
import signal
import sys
from datetime import datetime

import pytest
from django.core.exceptions import ImproperlyConfigured

from tests.subprocesses import Program
from tests.tournament.core.mail.smtp_server import running
from tests.tournament.processes.test_manage import MANAGE
from tournament.core.logs import config
from tournament.core.logs.formatters import as_json, dated

LOG_AND_CRASH = """
import django, logging, threading
from tournament.core.logs.uncaught import log_uncaught_exceptions
django.setup()
log_uncaught_exceptions()
logging.getLogger("tournament.example").info("Team %s", 'Zoë\\n"the" second')
thread = threading.Thread(target=lambda: 1 / 0)
thread.start()
thread.join()
{}["missing"]
"""


def output_of_crash(tmp_path, **environment):
    site = {"VAR_DIR": str(tmp_path), "DJANGO_SETTINGS_MODULE": "tournament.settings"}
    with Program([sys.executable, "-c", LOG_AND_CRASH], site | environment) as program:
        assert program.await_end() == 1
    return program.lines


def test_text_lines_start_with_the_date_and_time_in_the_sites_time_zone(tmp_path):
    first = output_of_crash(tmp_path, TIME_ZONE="Asia/Kolkata")[0]
    time, level, *_ = first.split()
    assert (datetime.fromisoformat(time).strftime("%z"), level) == ("+0530", "INFO")


def test_json_has_one_object_per_line_even_for_uncaught_exceptions(tmp_path):
    info, thread, process = map(json.loads, output_of_crash(tmp_path, LOG_FORMAT="json"))
    assert (info["level"], info["message"]) == ("INFO", 'Team Zoë\n"the" second')
    assert datetime.fromisoformat(info["time"]).tzinfo
    assert "ZeroDivisionError" in thread["traceback"]
    assert "KeyError" in process["traceback"]


@pytest.mark.parametrize("line", ["started", "", "42", '{"a": 1}', '{"cut": "of', "[" * 10_000])
def test_other_output_of_a_process_becomes_a_log_line(line):
    fields = json.loads(as_json("web", line))
    assert (fields["process"], fields["message"]) == ("web", line)
    assert datetime.fromisoformat(dated(line).split()[0]).tzinfo
    assert dated(dated(line)).partition(" ")[2] == line  # only one date


@pytest.mark.stack
def test_up_writes_only_json_and_reports_a_killed_process(tmp_path, settings):
    with running() as mail_server:
        environment = {
            "VAR_DIR": str(tmp_path / "var"),
            "IMAGES_DIR": str(settings.IMAGES),
            "DJANGO_SETTINGS_MODULE": "tournament.settings",
            "DATABASE_URL": "",
            "NUMPY": "0",
            "LOG_FORMAT": "json",
            "ADMINS": "operator@uni.example",
            "EMAIL_HOST": "127.0.0.1",
            "EMAIL_PORT": str(mail_server.port),
            "EMAIL_USE_TLS": "0",
        }
        command = [sys.executable, str(MANAGE), "up", "--no-web", "--skip-checks"]
        with Program(command, environment) as up:
            pid = int(up.await_line(r'process (\d+).*"process": "master"')[1])
            up.await_line("tournament.processes.master")
            os.kill(pid, signal.SIGKILL)
            up.await_true(lambda: mail_server.accepted)
            up.process.terminate()
            assert up.await_end() == 0
    assert re.search("master.*SIGKILL", mail_server.accepted[0]["Subject"])
    assert {json.loads(line).get("process") for line in up.lines} >= {"master", "worker"}


@pytest.mark.parametrize(
    "value",
    [
        "a@uni.example,b@uni.example",
        " a@uni.example , b@uni.example, ",
        "a@uni.example; b@uni.example",
        "a@uni.example\r\nb@uni.example\r\n",
        '"Lovelace, Ada" <a@uni.example>, Zoë <b@uni.example>',
    ],
)
def test_admins_may_be_typed_in_the_usual_ways(monkeypatch, value):
    monkeypatch.setenv("ADMINS", value)
    assert config.admins("ADMINS") == ["a@uni.example", "b@uni.example"]


@pytest.mark.parametrize("value", ["ada", "a@uni.example b@uni.example", "a@uni.example, ada", "@"])
def test_an_invalid_address_in_admins_is_refused(monkeypatch, value):
    monkeypatch.setenv("ADMINS", value)
    with pytest.raises(ImproperlyConfigured, match="ADMINS"):
        config.admins("ADMINS")


@pytest.mark.parametrize("value", ["s3cret", "https://s3cret@host", "ftp://s3cret@host/1"])
def test_an_invalid_dsn_is_refused_without_showing_its_key(monkeypatch, value):
    monkeypatch.setenv("SENTRY_DSN", value)
    with pytest.raises(ImproperlyConfigured, match="SENTRY_DSN") as caught:
        config.sentry_dsn("SENTRY_DSN")
    assert "s3cret" not in str(caught.value)


def test_djangos_own_error_emails_are_off(settings, mailoutbox):
    settings.ADMINS = ["operator@uni.example"]
    logging.getLogger("django.request").error("Internal Server Error: /reset/secret-token/")
    assert mailoutbox == []
