"""Tests for the BOINC scheduler RPC: which hosts get work and which requests are rejected."""

from __future__ import annotations

import io
import socket
from pathlib import Path

import pytest
from django.db import OperationalError

from pymw_bridge.boinc.protocol.request import ReportedResult
from pymw_bridge.boinc.signing import SigningKey
from pymw_bridge.boinc.states import ClientState, ServerState
from tests.pymw_bridge.boinc.fake_client import is_deferred
from tests.pymw_bridge.boinc.protocol.reply_reader import read_reply
from tests.tournament.volunteers.boinc_client import (
    SCHEDULER,
    BoincClient,
    make_volunteer_device,
    publish_app,
    submit_workunits,
)
from tournament.core.http.concurrency import SOCKET_TIMEOUT, Slots
from tournament.domain.courses.models import FIRST
from tournament.volunteers.account_keys import device_key
from tournament.volunteers.keyring import Keyring, save_keyring
from tournament.volunteers.models import Device, Host, Result
from tournament.volunteers.services.devices import revoke_device
from tournament.volunteers.services.hosts import distrust
from tournament.volunteers.services.people import revoke_admission
from tournament.web.boinc import scheduler

pytestmark = pytest.mark.django_db
RECORDINGS = Path(__file__).parents[2] / "data" / "boinc"
MAX_QUERIES = 17  # per RPC, plus one for each result that it writes


@pytest.fixture
def work():
    publish_app()
    return submit_workunits(6)


def test_an_admitted_volunteers_host_gets_work_and_a_host_id(bob, work):
    client = BoincClient.of(bob)
    reply = client.ask()
    assert reply.results
    host = Host.objects.get(pk=reply.hostid)
    assert (host.user, host.device.name, host.ncpus) == (bob, "laptop", 4)
    in_progress = Result.objects.filter(host=host, server_state=ServerState.IN_PROGRESS)
    assert {result.name for result in in_progress} == {each.name for each in reply.results}


def test_a_computed_result_is_acknowledged_and_stored(bob, work):
    client = BoincClient.of(bob)
    reply = client.ask(work=1.0)
    for output in reply.outputs:
        assert client.upload(output.upload_urls[0]).status == 0
    names = [each.name for each in reply.results]
    assert set(client.report(*names).acks) == set(names)
    assert set(Result.objects.filter(outcome=1).values_list("name", flat=True)) == set(names)


def test_a_report_of_64_large_results_is_accepted(bob, work):
    """A real BOINC client reports as soon as it has 64 finished results.

    Each result includes the program's stderr.
    """
    client = BoincClient.of(bob)
    names = [f"gone_{number}" for number in range(64)]
    reports = tuple(
        ReportedResult(name, ClientState.COMPUTE_ERROR, stderr="x" * 65_000) for name in names
    )
    assert set(client.ask(results=reports).acks) == set(names)


@pytest.mark.parametrize("name", sorted(path.name for path in RECORDINGS.glob("*_request.xml")))
def test_recorded_requests_of_real_clients_are_parsed(name, bob, work):
    key = device_key(make_volunteer_device(bob))
    body = (
        (RECORDINGS / name).read_bytes().replace(b"0123456789abcdef0123456789abcdef", key.encode())
    )
    reply = BoincClient(key).post(body)
    assert reply.user_name == "bob"
    assert Host.objects.get(user=bob).client_version == "7.20.5"


def test_an_unadmitted_users_host_attaches_but_gets_only_a_message(bob, work):
    reply = BoincClient.of(bob, admitted=False).ask()
    assert reply.hostid
    assert not reply.results
    assert "approval" in reply.messages[0].text


def test_a_revoked_admission_stops_further_work(ada, bob, work):
    client = BoincClient.of(bob)
    client.ask(work=1.0)
    revoke_admission(user=bob, actor=ada, course=FIRST)
    assert not client.ask().results


def test_an_instructor_needs_no_admission(ada, work):
    assert BoincClient.of(ada, admitted=False).ask().results


def test_a_revoked_key_is_rejected(bob, work):
    client = BoincClient.of(bob)
    client.ask(work=1.0)
    revoke_device(device=Device.objects.get())
    reply = client.ask()
    assert not reply.results
    assert not reply.user_name
    assert "account key" in reply.messages[0].text


def test_a_distrusted_host_gets_nothing_more(ada, bob, work):
    client = BoincClient.of(bob)
    client.ask(work=1.0)
    distrust(host=Host.objects.get(), reason="It lied.", actor=ada)
    assert not client.ask().results


def test_the_public_key_is_sent_only_to_clients_that_lack_it(bob, work):
    key = SigningKey.generate().public_text
    save_keyring(Keyring(key))
    client = BoincClient.of(bob)
    assert client.ask().code_sign_key.strip() == key.strip()
    assert not client.ask(code_sign_key=key.strip()).code_sign_key


def test_no_session_or_csrf_token_is_required(bob, work):
    client = BoincClient.of(bob)
    client.http = type(client.http)(enforce_csrf_checks=True)
    reply = client.ask()
    assert reply.results
    assert not client.http.cookies


@pytest.mark.parametrize(
    "body", [b"", b"<scheduler_request>", b"\x00\xff" * 99, b"hello=1&world=2", b"<a>" * 9999]
)
def test_a_malformed_request_gets_a_valid_reply(client, body):
    response = client.post(SCHEDULER, body, content_type="application/x-www-form-urlencoded")
    assert response.status_code == 200
    assert not read_reply(response.content).results


def test_an_oversized_request_is_rejected_unread(client):
    body = b"x" * (scheduler.MAX_REQUEST_BYTES + 1)
    response = client.post(SCHEDULER, body, content_type="text/xml")
    assert response.status_code == 413


@pytest.mark.parametrize("length", ["9" * 16, "9" * 5000])
def test_a_huge_content_length_is_rejected(client, length):
    response = client.post(SCHEDULER, b"x", content_type="text/xml", CONTENT_LENGTH=length)
    assert response.status_code == 413


@pytest.mark.parametrize("length", ["", "-1", "1e9"])
def test_an_invalid_content_length_counts_as_zero(client, length):
    response = client.post(SCHEDULER, b"x", content_type="text/xml", CONTENT_LENGTH=length)
    assert response.status_code == 200


def test_form_size_limits_do_not_apply_to_scheduler_requests(client, settings):
    settings.DATA_UPLOAD_MAX_MEMORY_SIZE = 10
    response = client.post(SCHEDULER, b"y" * 100_000, content_type="text/xml")
    assert response.status_code == 200


def test_the_scheduler_rejects_get_requests(client):
    assert client.get(SCHEDULER).status_code == 405


def test_client_urls_do_not_get_the_headers_of_html_pages(client):
    response = client.post(SCHEDULER, b"", content_type="text/xml")
    assert "Content-Security-Policy" not in response.headers
    assert response.headers["Cache-Control"] == "no-store"


def test_clients_are_deferred_during_a_database_outage(bob, work, monkeypatch):
    client = BoincClient.of(bob)

    def gone(*args, **kwargs):
        raise OperationalError(2006, "server has gone away")

    with monkeypatch.context() as away:
        away.setattr("tournament.volunteers.account_keys.device_id_from_key", gone)
        reply = client.ask()
    assert is_deferred(reply)
    assert client.ask().results


def test_a_server_error_does_not_log_request_secrets(client, monkeypatch, caplog):
    def fail(*args, **kwargs):
        raise RuntimeError("broken")

    monkeypatch.setattr(scheduler, "handle", fail)
    body = b"<scheduler_request><authenticator>topsecret</authenticator></scheduler_request>"
    response = client.post(f"{SCHEDULER}?passwd_hash=topsecret", body, content_type="text/xml")
    assert response.status_code == 500
    assert "POST /boinc/scheduler failed" in caplog.text
    assert "passwd" not in caplog.text


def test_too_many_concurrent_requests_are_deferred(client, monkeypatch):
    crowded = Slots(1)
    crowded.acquire()
    monkeypatch.setattr(scheduler, "slots", lambda kind: crowded)
    response = client.post(SCHEDULER, b"", content_type="text/xml")
    assert response.status_code == 200
    assert is_deferred(read_reply(response.content))
    crowded.release()
    response = client.post(SCHEDULER, b"", content_type="text/xml")
    assert "could not read" in read_reply(response.content).messages[0].text


def test_a_scheduler_rpc_costs_few_queries(bob, work, django_assert_max_num_queries):
    client = BoincClient.of(bob)
    client.ask(work=1.0)
    with django_assert_max_num_queries(MAX_QUERIES + 10) as queries:
        results = client.ask(work=600.0).results
    assert results
    assert len(queries) <= MAX_QUERIES + len(results)
    with django_assert_max_num_queries(MAX_QUERIES):
        client.ask(work=0.0)


def test_a_longer_queue_costs_no_more_queries(bob, work, django_assert_max_num_queries):
    submit_workunits(300)
    client = BoincClient.of(bob)
    client.ask(work=1.0)
    with django_assert_max_num_queries(MAX_QUERIES + 20) as queries:
        results = client.ask(work=600.0).results
    assert len(queries) <= MAX_QUERIES + len(results)


def test_the_socket_of_a_client_has_a_short_timeout(client):
    here, there = socket.socketpair()
    with here, there:
        client.post(SCHEDULER, b"", content_type="text/xml", **{"gunicorn.socket": here})
        assert here.gettimeout() == SOCKET_TIMEOUT


def test_a_request_whose_body_times_out_is_deferred(client):
    class Silent(io.BytesIO):
        def read(self, *args):
            raise TimeoutError("timed out")

    response = client.post(SCHEDULER, b"x" * 9, content_type="text/xml", **{"wsgi.input": Silent()})
    assert is_deferred(read_reply(response.content))


def test_a_request_whose_body_is_too_slow_is_deferred(client, monkeypatch):
    monkeypatch.setattr(scheduler, "READ_TIMEOUT", -1.0)
    response = client.post(SCHEDULER, b"x", content_type="text/xml")
    assert is_deferred(read_reply(response.content))


def test_a_reply_has_a_content_length(client):
    response = client.post(SCHEDULER, b"", content_type="text/xml")
    assert response.headers["Content-Length"] == str(len(response.content))
