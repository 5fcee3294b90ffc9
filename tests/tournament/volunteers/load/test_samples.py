"""Tests for the load generator's statistics and the protocol messages of its simulated clients."""

from __future__ import annotations

import pytest

from benchmarks.load.request_samples import Kind, Sample, Samples, percentile
from benchmarks.load.simulated_client import (
    AssignedJob,
    AttachedHost,
    BadReply,
    Output,
    SimulatedClient,
    trusted_key,
)
from pymw_bridge.boinc.protocol import read_request
from pymw_bridge.boinc.protocol.upload import HeaderReader, Upload

OUTPUT = Output.of(b"what a worker computed")
JOB = AssignedJob("pacman_0_1", "/boinc/file_upload_handler/pacman_0_1/token")
ACK = b"<scheduler_reply>\n<result_ack><name>%s</name></result_ack>\n%s</scheduler_reply>"
SENT = b"<upload_url>http://127.0.0.1/boinc/file_upload_handler/pacman_7_0/t</upload_url>\n"


@pytest.fixture
def client():
    return SimulatedClient(
        AttachedHost(7, "ab" * 20), "http://127.0.0.1:8000/boinc/scheduler", OUTPUT
    )


def body(request):
    head, _, content = request.partition(b"\r\n\r\n")
    assert f"Content-Length: {len(content)}\r\n".encode() in head + b"\r\n"
    return content


def test_a_request_reports_held_results_and_asks_for_work(client):
    client.jobs = [JOB]
    request = read_request(body(client.scheduler_request(wanted=3)))
    assert (request.hostid, request.authenticator) == (7, "ab" * 20)
    assert (request.wants_work, request.cpu_req_instances) == (True, 3)
    assert request.code_sign_key == trusted_key().strip()
    (report,) = request.results
    assert (report.name, report.success, request.other_results) == (JOB.name, True, ())
    (file,) = report.files
    assert (file.name, file.nbytes, file.md5) == (
        "pacman_0_1_0",
        len(OUTPUT.content),
        OUTPUT.md5,
    )


def test_a_request_is_as_long_as_a_real_one(client):
    assert 6_000 < len(body(client.scheduler_request(wanted=4))) < 9_000


def test_an_upload_carries_the_output(client):
    request = client.upload(JOB)
    assert request.startswith(b"POST /boinc/file_upload_handler/pacman_0_1/token HTTP/1.1\r\n")
    reader = HeaderReader()
    reader.feed(body(request))
    expected = Upload("pacman_0_1_0", 16_000_000, len(OUTPUT.content), OUTPUT.md5)
    assert (reader.request, reader.rest) == (expected, OUTPUT.content)


def test_a_client_holds_what_it_was_sent(client):
    client.jobs = [JOB]
    assert client.handle_reply(ACK % (JOB.name.encode(), SENT)) == (1, 1)
    assert client.jobs == [AssignedJob("pacman_7_0", "/boinc/file_upload_handler/pacman_7_0/t")]


@pytest.mark.parametrize("reply", [b"<scheduler_reply>\n</scheduler_reply>", b"", ACK[:40]])
def test_a_reply_without_an_acknowledgement_is_a_failure(client, reply):
    client.jobs = [JOB]
    with pytest.raises(BadReply):
        client.handle_reply(reply)
    assert client.jobs == [JOB]


def test_a_rejected_upload_is_a_failure():
    with pytest.raises(BadReply):
        SimulatedClient.check_upload_reply(
            b"<data_server_reply><status>1</status></data_server_reply>"
        )


def test_rates_are_reported_per_window_and_latencies_per_kind():
    samples = Samples(began=10.0, ended=13.0)
    samples.add(Sample(Kind.SCHEDULER, 10.0, 10.5, reported=0, sent=4))
    samples.add(Sample(Kind.UPLOAD, 11.0, 11.25))
    samples.add(Sample(Kind.SCHEDULER, 12.0, 12.1, reported=4, sent=2))
    figures = samples.summary(windows=3)
    assert figures["sent"] == [4.0, 0.0, 2.0]
    assert figures["reported"] == [0.0, 0.0, 4.0]
    assert figures["latency"]["upload"] == {"median": 250.0, "p99": 250.0, "most": 250.0}
    assert figures["latency"]["scheduler"]["p99"] == pytest.approx(500.0)


@pytest.mark.parametrize(("share", "value"), [(0.0, 1.0), (0.5, 50.0), (0.99, 99.0), (1.0, 100.0)])
def test_a_percentile_is_one_of_the_values(share, value):
    assert percentile([float(n) for n in range(100, 0, -1)], share) == value


def test_the_percentile_of_no_values_is_zero():
    assert percentile([], 0.99) == 0.0
