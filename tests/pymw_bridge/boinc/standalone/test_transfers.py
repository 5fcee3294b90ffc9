"""Tests for downloads and uploads over HTTP, including ranges, resumption and access control."""

from __future__ import annotations

import http.client
import socket
from contextlib import closing

import pytest

from pymw_bridge.boinc.protocol.upload import UploadStatus
from pymw_bridge.boinc.states import Outcome, ServerState
from tests.pymw_bridge.boinc.fake_client import is_deferred
from tests.pymw_bridge.boinc.protocol.upload_client import write_size_query
from tests.pymw_bridge.boinc.standalone.http_client import (
    IMAGE,
    OUTPUT,
    PROGRAM,
    SECRET,
    Volunteer,
    publish,
    submit,
    upload_bytes,
    upload_path,
)
from tests.subprocesses import WAIT_TIMEOUT


def result(project, name="pymw_0000000000000001_0"):
    return project.store.results_named([name])[name].result


def test_a_result_is_downloaded_uploaded_and_reported(project, tmp_path, volunteer):
    publish(project, tmp_path)
    submit(project)
    reply = volunteer.fetch()
    (job,), (expected,) = reply.results, reply.outputs
    contents = {file.name: volunteer.get(file.urls[0])[1] for file in reply.files}
    assert sorted(contents.values()) == sorted([PROGRAM, SECRET, IMAGE])
    assert volunteer.upload(expected).status is UploadStatus.OK
    assert job.name in volunteer.report(job.name).acks
    stored = result(project, job.name)
    assert (stored.server_state, stored.outcome) == (ServerState.OVER, Outcome.SUCCESS)
    assert stored.output_nbytes == len(OUTPUT)
    assert [path.read_bytes() for path in project.uploads.rglob(job.name)] == [OUTPUT]


def test_an_unknown_account_key_gets_no_work(project, tmp_path, ask):
    publish(project, tmp_path)
    submit(project)
    assert Volunteer(ask, "0" * 32).fetch().results == ()
    assert result(project).server_state is ServerState.UNSENT


def test_a_private_file_is_for_its_host_only_and_only_while_it_computes(project, volunteer, sent):
    (url,) = (file.urls[0] for file in sent.files if file.name.startswith("p_"))
    response, content = volunteer.get(url)
    assert (response.status, content) == (200, SECRET)
    assert "no-store" in response.headers["Cache-Control"]
    assert volunteer.get(url.replace("/download/", "/download/x"))[0].status == 404
    name = url.rsplit("/", 1)[1]
    assert volunteer.ask("GET", f"download/{name}")[0].status == 404
    volunteer.upload(sent.outputs[0])
    volunteer.report(sent.results[0].name)
    assert volunteer.get(url)[0].status == 404


@pytest.mark.parametrize(
    ("asked", "status", "start", "end"),
    [
        ("bytes=100-", 206, 100, len(IMAGE)),
        ("bytes=0-0", 206, 0, 1),
        ("bytes=-5", 206, len(IMAGE) - 5, len(IMAGE)),
        (f"bytes={len(IMAGE)}-", 416, 0, 0),
        ("lines=1-2", 200, 0, len(IMAGE)),
    ],
)
def test_range_requests_are_supported(volunteer, sent, asked, status, start, end):
    (url,) = (file.urls[0] for file in sent.files if file.name.startswith("image_"))
    response, content = volunteer.get(url, Range=asked)
    assert (response.status, content) == (status, IMAGE[start:end])
    assert int(response.headers["Content-Length"]) == end - start
    if status == 206:
        assert response.headers["Content-Range"] == f"bytes {start}-{end - 1}/{len(IMAGE)}"


def test_a_head_request_has_no_body(volunteer, sent):
    (file,) = (file for file in sent.files if file.name.startswith("image_"))
    response, content = volunteer.ask("HEAD", f"download/{file.name}")
    assert (response.status, content) == (200, b"")
    assert int(response.headers["Content-Length"]) == len(IMAGE)


def test_an_interrupted_upload_can_be_resumed(server, volunteer, sent):
    (expected,) = sent.outputs
    half = len(OUTPUT) // 2
    address, whole = upload_path(expected), upload_bytes(expected)
    host, port = server.server_address[:2]
    with closing(http.client.HTTPConnection(host, port, timeout=WAIT_TIMEOUT)) as connection:
        connection.putrequest("POST", f"/boinc/{address}")
        connection.putheader("Content-Length", str(len(whole)))
        connection.endheaders(whole[: len(whole) - len(OUTPUT) + half])
        connection.sock.shutdown(socket.SHUT_WR)
        assert b"<status>1</status>" in connection.getresponse().read()
    _, reply = volunteer.ask("POST", address, write_size_query(expected.name))
    assert f"<file_size>{half}</file_size>".encode() in reply
    assert volunteer.upload(expected, offset=half).status is UploadStatus.OK


@pytest.mark.parametrize("other", ["name", "token"])
def test_an_upload_with_a_wrong_name_or_token_fails_permanently(project, volunteer, sent, other):
    (expected,) = sent.outputs
    kind, name, token = upload_path(expected).split("/")
    foreign = f"{kind}/{name}x/{token}" if other == "name" else f"{kind}/{name}/{token[:-1]}x"
    _, reply = volunteer.ask("POST", foreign, upload_bytes(expected))
    assert b"<status>-1</status>" in reply
    assert list(project.uploads.rglob("*_0*")) == []


def test_a_database_outage_is_a_transient_error(project, volunteer, sent):
    (expected,) = sent.outputs
    project.store.close()
    for part in project.folder.glob("project.sqlite3*"):
        part.unlink()
    (project.folder / "project.sqlite3").mkdir()
    response, _ = volunteer.ask("GET", f"download/{sent.files[0].name}")
    assert (response.status, response.headers["Retry-After"]) == (503, "60")
    assert is_deferred(volunteer.contact())
    assert volunteer.upload(expected).status is UploadStatus.TRANSIENT
