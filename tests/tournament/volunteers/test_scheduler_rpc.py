"""The scheduler RPC through the site: who gets work, and what is refused."""

from __future__ import annotations

import io
import socket
from pathlib import Path

import pytest
from django.db import OperationalError

from pymw_bridge.boinc.protocol import read_reply
from pymw_bridge.boinc.protocol.request import ReportedResult
from pymw_bridge.boinc.signing import SigningKey
from pymw_bridge.boinc.states import ClientState, ServerState
from tests.pymw_bridge.boinc.fake_client import is_put_off
from tests.tournament.volunteers.rpc import SCHEDULER, BoincClient, device_of, publish_app, submit
from tournament.core.http.concurrency import SILENCE, Slots
from tournament.volunteers.account_keys import device_key
from tournament.volunteers.keyring import Keyring, save_keyring
from tournament.volunteers.models import Device, Host, Result
from tournament.volunteers.services.devices import revoke_device
from tournament.volunteers.services.hosts import distrust
from tournament.volunteers.services.people import unadmit
from tournament.web.boinc import scheduler

pytestmark = pytest.mark.django_db
RECORDINGS = Path(__file__).parents[2] / "data" / "boinc"
MOST_QUERIES = 17  # of an RPC, besides one for each result that it writes


@pytest.fixture
def work():
    publish_app()
    return submit(6)


def test_an_admitted_volunteers_host_gets_work_and_a_number(bob, work):
    client = BoincClient.of(bob)
    reply = client.ask()
    assert reply.results
    host = Host.objects.get(pk=reply.hostid)
    assert (host.user, host.device.name, host.ncpus) == (bob, "laptop", 4)
    in_progress = Result.objects.filter(host=host, server_state=ServerState.IN_PROGRESS)
    assert {result.name for result in in_progress} == {each.name for each in reply.results}


def test_a_computed_result_is_acknowledged_and_kept(bob, work):
    client = BoincClient.of(bob)
    reply = client.ask(work=1.0)
    for output in reply.outputs:
        assert client.upload(output.upload_urls[0]).status == 0
    names = [each.name for each in reply.results]
    assert set(client.report(*names).acks) == set(names)
    assert set(Result.objects.filter(outcome=1).values_list("name", flat=True)) == set(names)


def test_a_client_that_reports_all_at_once_is_heard(bob, work):
    """It reports at the latest when there are 64 results, each with what its program wrote."""
    client = BoincClient.of(bob)
    names = [f"gone_{number}" for number in range(64)]
    reports = tuple(
        ReportedResult(name, ClientState.COMPUTE_ERROR, stderr="x" * 65_000) for name in names
    )
    assert set(client.ask(results=reports).acks) == set(names)


@pytest.mark.parametrize("name", sorted(path.name for path in RECORDINGS.glob("*_request.xml")))
def test_what_real_clients_sent_is_understood(name, bob, work):
    key = device_key(device_of(bob))
    body = (
        (RECORDINGS / name).read_bytes().replace(b"0123456789abcdef0123456789abcdef", key.encode())
    )
    reply = BoincClient(key).post(body)
    assert reply.user_name == "bob"
    assert Host.objects.get(user=bob).client_version == "7.20.5"


def test_the_host_of_somebody_who_is_not_admitted_attaches_and_is_told_what_to_do(bob, work):
    reply = BoincClient.of(bob, admitted=False).ask()
    assert reply.hostid
    assert not reply.results
    assert "approval" in reply.messages[0].text


def test_who_is_no_longer_admitted_gets_nothing_more(ada, bob, work):
    client = BoincClient.of(bob)
    client.ask(work=1.0)
    unadmit(user=bob, actor=ada)
    assert not client.ask().results


def test_an_instructor_needs_no_admission(ada, work):
    assert BoincClient.of(ada, admitted=False).ask().results


def test_a_revoked_key_opens_nothing(bob, work):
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


def test_the_public_key_is_told_to_whoever_does_not_know_it(bob, work):
    key = SigningKey.generate().public_text
    save_keyring(Keyring(key))
    client = BoincClient.of(bob)
    assert client.ask().code_sign_key.strip() == key.strip()
    assert not client.ask(code_sign_key=key.strip()).code_sign_key


def test_neither_a_session_nor_a_token_is_asked_for(bob, work):
    """Cookies mean nothing here, and no CSRF token is needed."""
    client = BoincClient.of(bob)
    client.http = type(client.http)(enforce_csrf_checks=True)
    reply = client.ask()
    assert reply.results
    assert not client.http.cookies


@pytest.mark.parametrize(
    "body", [b"", b"<scheduler_request>", b"\x00\xff" * 99, b"hello=1&world=2", b"<a>" * 9999]
)
def test_nonsense_is_answered_with_a_reply(client, body):
    answer = client.post(SCHEDULER, body, content_type="application/x-www-form-urlencoded")
    assert answer.status_code == 200
    assert not read_reply(answer.content).results


def test_a_request_that_is_too_large_is_refused_unread(client):
    body = b"x" * (scheduler.MAX_REQUEST + 1)
    answer = client.post(SCHEDULER, body, content_type="text/xml")
    assert answer.status_code == 413


@pytest.mark.parametrize("length", ["9" * 16, "9" * 5000])
def test_a_length_beyond_all_numbers_is_too_large(client, length):
    answer = client.post(SCHEDULER, b"x", content_type="text/xml", CONTENT_LENGTH=length)
    assert answer.status_code == 413


@pytest.mark.parametrize("length", ["", "-1", "1e9"])
def test_a_length_that_is_none_counts_as_nothing(client, length):
    answer = client.post(SCHEDULER, b"x", content_type="text/xml", CONTENT_LENGTH=length)
    assert answer.status_code == 200


def test_a_large_request_is_no_form_to_the_site(client, settings):
    settings.DATA_UPLOAD_MAX_MEMORY_SIZE = 10
    answer = client.post(SCHEDULER, b"y" * 100_000, content_type="text/xml")
    assert answer.status_code == 200


def test_looking_at_the_scheduler_changes_nothing(client):
    assert client.get(SCHEDULER).status_code == 405


def test_the_addresses_of_clients_get_none_of_the_headers_of_pages(client):
    answer = client.post(SCHEDULER, b"", content_type="text/xml")
    assert "Content-Security-Policy" not in answer.headers
    assert answer.headers["Cache-Control"] == "no-store"


def test_while_the_database_is_away_clients_are_put_off(bob, work, monkeypatch):
    client = BoincClient.of(bob)

    def gone(*args, **kwargs):
        raise OperationalError(2006, "server has gone away")

    with monkeypatch.context() as away:
        away.setattr("tournament.volunteers.account_keys.device_of_key", gone)
        reply = client.ask()
    assert is_put_off(reply)
    assert client.ask().results


def test_an_error_of_ours_tells_nothing_of_the_request(client, monkeypatch, caplog):
    def fail(*args, **kwargs):
        raise RuntimeError("broken")

    monkeypatch.setattr(scheduler, "handle", fail)
    body = b"<scheduler_request><authenticator>topsecret</authenticator></scheduler_request>"
    answer = client.post(f"{SCHEDULER}?passwd_hash=topsecret", body, content_type="text/xml")
    assert answer.status_code == 500
    assert "POST /boinc/scheduler failed" in caplog.text
    assert "passwd" not in caplog.text


def test_when_too_many_send_at_once_others_are_told_to_come_back(client, monkeypatch):
    crowded = Slots(1)
    crowded.take()
    monkeypatch.setattr(scheduler, "slots", lambda kind: crowded)
    answer = client.post(SCHEDULER, b"", content_type="text/xml")
    assert answer.status_code == 200
    assert is_put_off(read_reply(answer.content))
    crowded.give_back()
    answer = client.post(SCHEDULER, b"", content_type="text/xml")
    assert "could not read" in read_reply(answer.content).messages[0].text


def test_a_scheduler_rpc_costs_few_queries(bob, work, django_assert_max_num_queries):
    client = BoincClient.of(bob)
    client.ask(work=1.0)
    with django_assert_max_num_queries(MOST_QUERIES + 10) as asked:
        results = client.ask(work=600.0).results
    assert results
    assert len(asked) <= MOST_QUERIES + len(results)
    with django_assert_max_num_queries(MOST_QUERIES):
        client.ask(work=0.0)


def test_a_longer_queue_costs_no_more_queries(bob, work, django_assert_max_num_queries):
    submit(300)
    client = BoincClient.of(bob)
    client.ask(work=1.0)
    with django_assert_max_num_queries(MOST_QUERIES + 20) as asked:
        results = client.ask(work=600.0).results
    assert len(asked) <= MOST_QUERIES + len(results)


def test_a_client_that_falls_silent_holds_its_connection_for_seconds_only(client):
    here, there = socket.socketpair()
    with here, there:
        client.post(SCHEDULER, b"", content_type="text/xml", **{"gunicorn.socket": here})
        assert here.gettimeout() == SILENCE


def test_who_sends_a_body_that_never_comes_is_put_off(client):
    class Silent(io.BytesIO):
        def read(self, *args):
            raise TimeoutError("timed out")

    answer = client.post(SCHEDULER, b"x" * 9, content_type="text/xml", **{"wsgi.input": Silent()})
    assert is_put_off(read_reply(answer.content))


def test_who_sends_a_body_in_drips_is_put_off(client, monkeypatch):
    monkeypatch.setattr(scheduler, "SLOWEST", -1.0)
    answer = client.post(SCHEDULER, b"x", content_type="text/xml")
    assert is_put_off(read_reply(answer.content))


def test_an_answer_says_how_long_it_is(client):
    answer = client.post(SCHEDULER, b"", content_type="text/xml")
    assert answer.headers["Content-Length"] == str(len(answer.content))
