"""Error reports reach a mail server and a Sentry endpoint on loopback, without users' data."""

from __future__ import annotations

import errno
import gzip
import json
import logging
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest
from django.core.management import CommandError, call_command
from django.test import Client

from tests.tournament.core.mail.smtp_server import configure_site, running
from tournament.core.logs.formatters import JsonFormatter, TextFormatter
from tournament.core.logs.handlers import EmailHandler, SentryHandler
from tournament.core.logs.rate_limit import RateLimit

PRIVATE = "grace.hopper"
NOW = 1_800_000_000.0
log = logging.getLogger("tournament.example")


class SentryEndpoint(BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        assert self.headers["Content-Encoding"] == "gzip"
        self.server.envelopes.append(gzip.decompress(body).decode())
        self.send_response(200)
        self.end_headers()

    def log_message(self, *arguments):
        pass


class Operator:
    """Receives the site's error reports by email and in Sentry."""

    def __init__(self, mail_server, envelopes, handlers):
        self.mail_server, self._envelopes, self._handlers = mail_server, envelopes, handlers

    def received(self):
        """Return the text of the emails and of the Sentry envelopes."""
        for handler in self._handlers:
            handler.flush()
        emails = [f"{one['Subject']}\n{one.get_content()}" for one in self.mail_server.accepted]
        return emails, self._envelopes


@pytest.fixture
def operator(settings, monkeypatch, tmp_path, caplog):
    caplog.set_level(logging.WARNING)  # The mail server logs every command at a lower level.
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    # Each test stays within one period of the rate limit, whatever the time.
    allows = RateLimit.allows
    monkeypatch.setattr(RateLimit, "allows", lambda self, name, now: allows(self, name, NOW))
    with running() as mail_server, HTTPServer(("127.0.0.1", 0), SentryEndpoint) as sentry:
        sentry.envelopes = []
        thread = threading.Thread(target=sentry.serve_forever, args=(0.01,))
        thread.start()
        configure_site(mail_server, settings, monkeypatch)
        settings.VAR = tmp_path
        settings.ADMINS = ["operator@uni.example"]
        settings.SENTRY_DSN = f"http://key@127.0.0.1:{sentry.server_port}/1"
        handlers = [EmailHandler(), SentryHandler()]
        for handler in handlers:
            logging.root.addHandler(handler)
        yield Operator(mail_server, sentry.envelopes, handlers)
        for handler in handlers:
            logging.root.removeHandler(handler)
            handler.flush()
        sentry.shutdown()
        thread.join()


def store_upload(code):
    try:
        raise OSError(errno.ENOSPC, "No space left on device", code)
    except OSError as error:
        raise SyntaxError(f"cannot store {code}", (code, 1, 1, code)) from error


def fail(owner=PRIVATE):
    try:
        store_upload(f"# written by {owner}")
    except SyntaxError:
        log.exception("Could not store the upload of %s", owner, extra={"owner": owner})


def test_a_report_locates_the_error_and_its_cause_without_users_data(operator):
    fail()
    [email], [envelope] = operator.received()
    for report in (email, envelope):
        assert PRIVATE not in report
        for fact in ("Could not store the upload", "SyntaxError", "ENOSPC", "store_upload"):
            assert fact in report
    event = json.loads(envelope.splitlines()[2])
    assert [one["type"] for one in event["exception"]["values"]] == ["OSError", "SyntaxError"]


@pytest.mark.parametrize("formatter", [TextFormatter(), JsonFormatter()], ids=["text", "json"])
def test_the_error_id_in_a_report_finds_the_details_in_the_log(operator, caplog, formatter):
    fail()
    [email], [envelope] = operator.received()
    error_id = json.loads(envelope.splitlines()[2])["tags"]["error_id"]
    entry = formatter.format(caplog.records[0])
    assert error_id in email
    assert error_id in entry.splitlines()[0]
    assert f"written by {PRIVATE}" in entry


@pytest.mark.django_db
def test_a_failed_request_is_reported_once_without_its_url_or_headers(operator, monkeypatch):
    monkeypatch.setattr("tournament.web.guide.views.render", lambda *_, **__: int(PRIVATE))
    client = Client(raise_request_exception=False, headers={"User-Agent": PRIVATE})
    client.cookies["name"] = PRIVATE
    assert client.get(f"/guide/?q={PRIVATE}").status_code == 500
    [email], [envelope] = operator.received()
    assert json.loads(envelope.splitlines()[2])["transaction"] == "guide"
    assert "ValueError" in email
    assert PRIVATE not in email + envelope


def test_a_library_that_puts_data_into_its_message_does_not_leak_it(operator):
    logging.getLogger("celery.worker").error(f"Cannot decode a message from {PRIVATE}")
    [email], [envelope] = operator.received()
    assert "celery.worker" in email
    assert PRIVATE not in email + envelope


@pytest.mark.django_db
def test_warnings_and_rejected_requests_are_not_reported(operator, client):
    log.warning("The database did not respond")
    assert client.get("/guide/", headers={"Host": "other.example"}).status_code == 400
    assert client.get("/no-such-page/").status_code == 404
    logging.getLogger("django.request").error("Service Unavailable: %s", "/readyz")
    assert operator.received() == ([], [])


def test_a_repeated_error_is_reported_once(operator):
    for number in range(30):
        fail(f"student {number}")
    assert [len(reports) for reports in operator.received()] == [1, 1]


def test_a_mail_server_that_refuses_causes_only_a_warning(operator, caplog):
    operator.mail_server.replies["MAIL", "*"] = "451 Try again later"
    fail()
    assert [len(reports) for reports in operator.received()] == [0, 1]
    assert sorted(record.levelname for record in caplog.records) == ["ERROR", "WARNING"]


def test_the_test_command_sends_a_report_every_time(operator):
    call_command("send_test_error")
    call_command("send_test_error")
    assert [len(reports) for reports in operator.received()] == [2, 2]
    operator.mail_server.replies["MAIL", "*"] = "550 Unknown sender"
    with pytest.raises(CommandError, match="Unknown sender"):
        call_command("send_test_error")


def test_the_test_command_fails_if_reports_are_off():
    with pytest.raises(CommandError, match="ADMINS"):
        call_command("send_test_error")


def test_processes_share_the_limit_and_it_resets_in_the_next_period(tmp_path):
    def restarted_process_allows(error_id, now):
        return RateLimit(tmp_path, seconds=60, most=2).allows(error_id, now)

    assert [restarted_process_allows(name, NOW) for name in "aabc"] == [True, False, True, False]
    assert restarted_process_allows("a", NOW + 60)
    assert len(list(tmp_path.iterdir())) == 1


def test_errors_are_still_reported_and_limited_if_the_disk_cannot_be_written(tmp_path):
    (tmp_path / "file").touch()
    limit = RateLimit(tmp_path / "file" / "folder", seconds=60, most=2)
    assert [limit.allows(name, NOW) for name in "aabc"] == [True, False, True, False]
