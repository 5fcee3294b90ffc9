"""Tests for file uploads and downloads by BOINC clients."""

from __future__ import annotations

import time
from urllib.parse import urlsplit

import pytest
from django.db import OperationalError

from tests.pymw_bridge.boinc.fake_client import OUTPUT
from tests.tournament.volunteers.boinc_client import BoincClient, publish_app, submit_workunits
from tournament.core.http.concurrency import BOINC_DOWNLOADS, Slots, slots
from tournament.volunteers import account_keys, project
from tournament.volunteers.models import Result
from tournament.volunteers.services.devices import revoke_device
from tournament.volunteers.states import ServerState
from tournament.web.boinc import files

pytestmark = pytest.mark.django_db


@pytest.fixture
def at_work(bob):
    """Return a fake BOINC client that has been assigned one task, and the scheduler reply that
    assigned it.
    """
    publish_app()
    submit_workunits()
    client = BoincClient.of(bob)
    return client, client.ask(work=1.0)


@pytest.fixture
def program(at_work):
    """Return the volunteer app's file description from the scheduler reply, and the
    file's content.
    """
    _, reply = at_work
    return next(file for file in reply.files if file.signature), b"program 100"


@pytest.fixture
def task(at_work):
    """Return the download URL of the assigned task's private input file."""
    _, reply = at_work
    return next(file.urls[0] for file in reply.files if not file.signature)


def upload_url(at_work):
    return at_work[1].outputs[0].upload_urls[0]


def test_an_output_is_stored_as_it_was_sent(at_work):
    client, reply = at_work
    assert client.upload(upload_url(at_work)).status == 0
    assert project.uploads().path(reply.results[0].name).read_bytes() == OUTPUT


def test_an_upload_is_streamed_regardless_of_form_size_limits(at_work, settings):
    settings.DATA_UPLOAD_MAX_MEMORY_SIZE = 10
    settings.FILE_UPLOAD_HANDLERS = ["no.such.Handler"]
    client, reply = at_work
    content = b"z" * 3_000_000
    assert client.upload(upload_url(at_work), content).status == 0
    assert project.uploads().path(reply.results[0].name).stat().st_size == len(content)


def test_an_upload_needs_the_token_of_its_own_result(at_work, ada):
    client, _ = at_work
    submit_workunits()
    other = BoincClient.of(ada).ask(work=1.0).outputs[0].upload_urls[0]
    wrong = "/".join([*upload_url(at_work).split("/")[:-1], other.split("/")[-1]])
    assert client.upload(wrong).status == -1


def test_a_download_token_does_not_authorise_an_upload(at_work, task):
    client, _ = at_work
    token = urlsplit(task).path.split("/")[-2]
    wrong = "/".join([*upload_url(at_work).split("/")[:-1], token])
    assert client.upload(wrong).status == -1


def test_uploads_require_post(client, at_work):
    assert client.get(urlsplit(upload_url(at_work)).path).status_code == 405


def test_an_upload_with_a_huge_content_length_is_rejected(client, at_work):
    path = urlsplit(upload_url(at_work)).path
    response = client.post(path, b"x", content_type="text/plain", CONTENT_LENGTH="9" * 5000)
    assert response.status_code == 200
    assert b"<status>0</status>" not in response.content


@pytest.mark.parametrize("name", ["..%2f..%2fsecret_key", "a%00b", "%2e%2e", "x" * 300])
def test_malicious_file_names_are_rejected(client, name):
    for path in (
        f"/boinc/file_upload_handler/{name}/{'0' * 32}",
        f"/boinc/download/{name}",
        f"/boinc/download/{name}/{'0' * 32}/{name}",
    ):
        post = client.post(path, b"", content_type="text/plain")
        assert post.status_code in (200, 404, 405)
        assert b"<status>0</status>" not in post.content
        assert client.get(path).status_code in (404, 405)


def test_too_many_concurrent_uploads_get_a_transient_error(at_work, monkeypatch):
    crowded = Slots(1)
    crowded.acquire()
    monkeypatch.setattr(files, "slots", lambda kind: crowded)
    client, _ = at_work
    assert client.upload(upload_url(at_work)).status == 1
    crowded.release()
    assert client.upload(upload_url(at_work)).status == 0


def test_a_database_outage_gives_an_upload_a_transient_error(at_work, monkeypatch):
    def gone(*args, **kwargs):
        raise OperationalError(2013, "lost connection")

    client, _ = at_work
    with monkeypatch.context() as away:
        away.setattr("django.db.backends.utils.CursorWrapper.execute", gone)
        assert client.upload(upload_url(at_work)).status == 1
    assert client.upload(upload_url(at_work)).status == 0


def test_programs_are_public(client, program):
    file, content = program
    response = client.get(urlsplit(file.urls[0]).path)
    assert b"".join(response.streaming_content) == content
    assert response.headers["Content-Length"] == str(len(content)) == str(file.nbytes)
    assert "immutable" in response.headers["Cache-Control"]
    assert response.headers["Content-Type"] == "application/octet-stream"


@pytest.mark.parametrize(
    ("wanted", "expected", "told"),
    [
        ("bytes=4-", b"ram 100", "bytes 4-10/11"),
        ("bytes=0-3", b"prog", "bytes 0-3/11"),
        ("bytes=-3", b"100", "bytes 8-10/11"),
    ],
)
def test_a_download_can_be_resumed_with_a_range(client, program, wanted, expected, told):
    response = client.get(urlsplit(program[0].urls[0]).path, headers={"Range": wanted})
    assert (response.status_code, response.headers["Content-Range"]) == (206, told)
    assert b"".join(response.streaming_content) == expected
    assert response.headers["Content-Length"] == str(len(expected))


def test_a_range_past_the_end_gets_a_416(client, program):
    response = client.get(urlsplit(program[0].urls[0]).path, headers={"Range": "bytes=11-"})
    assert (response.status_code, response.headers["Content-Range"]) == (416, "bytes */11")
    assert b"".join(response.streaming_content) == b""


def test_a_private_input_is_served_to_its_host_and_not_cached(at_work, task):
    response = at_work[0].get(task)
    assert b"".join(response.streaming_content).startswith(b"task ")
    assert response.headers["Cache-Control"] == "private, no-store"
    for header in response.headers.values():
        assert "store/" not in header
    assert "Content-Disposition" not in response.headers


def test_a_private_file_cannot_be_downloaded_by_name_alone(client, task):
    name = urlsplit(task).path.rsplit("/", 1)[1]
    assert client.get(f"/boinc/download/{name}").status_code == 404


def test_a_token_authorises_only_the_files_of_its_result(client, at_work, task, program):
    beginning = urlsplit(task).path.rsplit("/", 1)[0]
    assert client.get(f"{beginning}/{program[0].name}").status_code == 404


def test_a_token_expires_when_its_result_is_over(client, at_work, task):
    Result.objects.update(server_state=ServerState.OVER)
    assert client.get(urlsplit(task).path).status_code == 404


def test_revoking_a_device_releases_its_results(bob, at_work):
    given = Result.objects.get(server_state=ServerState.IN_PROGRESS)
    revoke_device(device=bob.devices.get())
    given.refresh_from_db()
    assert given.server_state == ServerState.OVER
    assert given.workunit.transition_time <= time.time()


def test_a_missing_file_returns_404(client, program, settings, tmp_path):
    settings.VAR = tmp_path
    assert client.get(urlsplit(program[0].urls[0]).path).status_code == 404


def test_a_download_releases_its_slot(client, program, settings, monkeypatch):
    one = Slots(1)
    monkeypatch.setattr(files, "slots", lambda kind: one)
    monkeypatch.setattr(files, "MAX_SMALL_DOWNLOAD_BYTES", 1)
    path = urlsplit(program[0].urls[0]).path
    for _ in range(3):
        response = client.get(path)
        assert client.get(path).status_code == 503
        list(response.streaming_content)
        head = client.head(path)
        assert head.status_code == 200
        list(head.streaming_content)
        part = client.get(path, headers={"Range": "bytes=0-1"})
        assert part.status_code == 206
        list(part.streaming_content)
    one.acquire()


def test_small_files_need_no_download_slot(client, program, monkeypatch):
    none = Slots(1)
    none.acquire()
    monkeypatch.setattr(files, "slots", lambda kind: none)
    file, content = program
    path = urlsplit(file.urls[0]).path
    assert b"".join(client.get(path).streaming_content) == content
    part = client.get(path, headers={"Range": "bytes=3-"})
    assert (part.status_code, b"".join(part.streaming_content)) == (206, content[3:])


def test_there_are_fewer_slots_than_threads(settings):
    assert settings.WEB_THREADS > 1
    assert slots(BOINC_DOWNLOADS) is slots(BOINC_DOWNLOADS)


def test_the_token_secret_is_derived_from_the_secret_key(settings):
    secret = account_keys.project_secret()
    assert settings.SECRET_KEY.encode() not in secret
    settings.SECRET_KEY = "another" * 9
    assert account_keys.project_secret() != secret


def test_staging_an_existing_file_does_not_overwrite_it(settings):
    (unit,) = submit_workunits()
    (file,) = unit.files
    content = project.locate(file).read_bytes()
    project.stage(file, b"never read, since it is there")
    assert project.locate(file).read_bytes() == content
