"""Uploads and downloads of clients through the site."""

from __future__ import annotations

import time
from urllib.parse import urlsplit

import pytest
from django.db import OperationalError

from tests.pymw_bridge.boinc.fake_client import OUTPUT
from tests.tournament.volunteers.rpc import BoincClient, publish_app, submit
from tournament.core.http.concurrency import TAKING, Slots, slots
from tournament.volunteers import account_keys, project
from tournament.volunteers.models import Result
from tournament.volunteers.services.devices import revoke_device
from tournament.volunteers.states import ServerState
from tournament.web.boinc import files

pytestmark = pytest.mark.django_db


@pytest.fixture
def at_work(bob):
    """A client that was given one result, and the reply that it got."""
    publish_app()
    submit()
    client = BoincClient.of(bob)
    return client, client.ask(work=1.0)


@pytest.fixture
def program(at_work):
    """The program's address, its file and its content."""
    _, reply = at_work
    return next(file for file in reply.files if file.signature), b"program 100"


@pytest.fixture
def task(at_work):
    """The private input's address."""
    _, reply = at_work
    return next(file.urls[0] for file in reply.files if not file.signature)


def upload_url(at_work):
    return at_work[1].outputs[0].upload_urls[0]


def test_an_output_is_stored_as_it_was_sent(at_work):
    client, reply = at_work
    assert client.upload(upload_url(at_work)).status == 0
    assert project.uploads().path(reply.results[0].name).read_bytes() == OUTPUT


def test_an_upload_is_streamed_whatever_the_limits_of_forms_are(at_work, settings):
    settings.DATA_UPLOAD_MAX_MEMORY_SIZE = 10
    settings.FILE_UPLOAD_HANDLERS = ["no.such.Handler"]
    client, reply = at_work
    content = b"z" * 3_000_000
    assert client.upload(upload_url(at_work), content).status == 0
    assert project.uploads().path(reply.results[0].name).stat().st_size == len(content)


def test_an_upload_needs_the_token_of_its_own_result(at_work, ada):
    client, _ = at_work
    submit()
    other = BoincClient.of(ada).ask(work=1.0).outputs[0].upload_urls[0]
    wrong = "/".join([*upload_url(at_work).split("/")[:-1], other.split("/")[-1]])
    assert client.upload(wrong).status == -1


def test_the_token_of_a_download_opens_no_upload(at_work, task):
    client, _ = at_work
    token = urlsplit(task).path.split("/")[-2]
    wrong = "/".join([*upload_url(at_work).split("/")[:-1], token])
    assert client.upload(wrong).status == -1


def test_uploads_are_posted(client, at_work):
    assert client.get(urlsplit(upload_url(at_work)).path).status_code == 405


def test_an_upload_of_a_length_beyond_all_numbers_is_refused(client, at_work):
    path = urlsplit(upload_url(at_work)).path
    answer = client.post(path, b"x", content_type="text/plain", CONTENT_LENGTH="9" * 5000)
    assert answer.status_code == 200
    assert b"<status>0</status>" not in answer.content


@pytest.mark.parametrize("name", ["..%2f..%2fsecret_key", "a%00b", "%2e%2e", "x" * 300])
def test_tricks_with_names_lead_nowhere(client, name):
    for path in (
        f"/boinc/file_upload_handler/{name}/{'0' * 32}",
        f"/boinc/download/{name}",
        f"/boinc/download/{name}/{'0' * 32}/{name}",
    ):
        post = client.post(path, b"", content_type="text/plain")
        assert post.status_code in (200, 404, 405)
        assert b"<status>0</status>" not in post.content
        assert client.get(path).status_code in (404, 405)


def test_when_too_many_upload_the_client_shall_come_back(at_work, monkeypatch):
    crowded = Slots(1)
    crowded.take()
    monkeypatch.setattr(files, "slots", lambda kind: crowded)
    client, _ = at_work
    assert client.upload(upload_url(at_work)).status == 1
    crowded.give_back()
    assert client.upload(upload_url(at_work)).status == 0


def test_while_the_database_is_away_an_upload_is_tried_again_later(at_work, monkeypatch):
    def gone(*args, **kwargs):
        raise OperationalError(2013, "lost connection")

    client, _ = at_work
    with monkeypatch.context() as away:
        away.setattr("django.db.backends.utils.CursorWrapper.execute", gone)
        assert client.upload(upload_url(at_work)).status == 1
    assert client.upload(upload_url(at_work)).status == 0


def test_anybody_may_have_a_program(client, program):
    file, content = program
    answer = client.get(urlsplit(file.urls[0]).path)
    assert b"".join(answer.streaming_content) == content
    assert answer.headers["Content-Length"] == str(len(content)) == str(file.nbytes)
    assert "immutable" in answer.headers["Cache-Control"]
    assert answer.headers["Content-Type"] == "application/octet-stream"


@pytest.mark.parametrize(
    ("wanted", "expected", "told"),
    [
        ("bytes=4-", b"ram 100", "bytes 4-10/11"),
        ("bytes=0-3", b"prog", "bytes 0-3/11"),
        ("bytes=-3", b"100", "bytes 8-10/11"),
    ],
)
def test_a_download_goes_on_where_it_stopped(client, program, wanted, expected, told):
    answer = client.get(urlsplit(program[0].urls[0]).path, headers={"Range": wanted})
    assert (answer.status_code, answer.headers["Content-Range"]) == (206, told)
    assert b"".join(answer.streaming_content) == expected
    assert answer.headers["Content-Length"] == str(len(expected))


def test_a_range_behind_the_end_begins_anew(client, program):
    answer = client.get(urlsplit(program[0].urls[0]).path, headers={"Range": "bytes=11-"})
    assert (answer.status_code, answer.headers["Content-Range"]) == (416, "bytes */11")
    assert b"".join(answer.streaming_content) == b""


def test_a_task_is_for_its_own_host_and_kept_by_no_cache(at_work, task):
    answer = at_work[0].get(task)
    assert b"".join(answer.streaming_content).startswith(b"task ")
    assert answer.headers["Cache-Control"] == "private, no-store"
    for header in answer.headers.values():
        assert "store/" not in header
    assert "Content-Disposition" not in answer.headers


def test_the_name_of_a_private_file_opens_nothing(client, task):
    name = urlsplit(task).path.rsplit("/", 1)[1]
    assert client.get(f"/boinc/download/{name}").status_code == 404


def test_a_token_opens_the_files_of_its_result_only(client, at_work, task, program):
    beginning = urlsplit(task).path.rsplit("/", 1)[0]
    assert client.get(f"{beginning}/{program[0].name}").status_code == 404


def test_a_token_ends_with_its_result(client, at_work, task):
    Result.objects.update(server_state=ServerState.OVER)
    assert client.get(urlsplit(task).path).status_code == 404


def test_a_revoked_device_makes_others_wait_no_longer(bob, at_work):
    given = Result.objects.get(server_state=ServerState.IN_PROGRESS)
    revoke_device(device=bob.devices.get())
    given.refresh_from_db()
    assert given.server_state == ServerState.OVER
    assert given.workunit.transition_time <= time.time()


def test_a_file_that_is_gone_is_not_found(client, program, settings, tmp_path):
    settings.VAR = tmp_path
    assert client.get(urlsplit(program[0].urls[0]).path).status_code == 404


def test_a_download_gives_its_slot_back(client, program, settings, monkeypatch):
    one = Slots(1)
    monkeypatch.setattr(files, "slots", lambda kind: one)
    monkeypatch.setattr(files, "SHORT", 1)
    path = urlsplit(program[0].urls[0]).path
    for _ in range(3):
        answer = client.get(path)
        assert client.get(path).status_code == 503
        list(answer.streaming_content)
        head = client.head(path)
        assert head.status_code == 200
        list(head.streaming_content)
        part = client.get(path, headers={"Range": "bytes=0-1"})
        assert part.status_code == 206
        list(part.streaming_content)
    one.take()


def test_what_is_short_is_sent_however_many_are_downloading(client, program, monkeypatch):
    none = Slots(1)
    none.take()
    monkeypatch.setattr(files, "slots", lambda kind: none)
    file, content = program
    path = urlsplit(file.urls[0]).path
    assert b"".join(client.get(path).streaming_content) == content
    part = client.get(path, headers={"Range": "bytes=3-"})
    assert (part.status_code, b"".join(part.streaming_content)) == (206, content[3:])


def test_there_are_fewer_slots_than_threads(settings):
    assert settings.WEB_THREADS > 1
    assert slots(TAKING) is slots(TAKING)


def test_the_secret_of_tokens_is_not_the_key_of_the_site(settings):
    secret = account_keys.project_secret()
    assert settings.SECRET_KEY.encode() not in secret
    settings.SECRET_KEY = "another" * 9
    assert account_keys.project_secret() != secret


def test_the_site_finds_what_it_staged(settings):
    (unit,) = submit()
    (file,) = unit.files
    content = project.locate(file).read_bytes()
    project.stage(file, b"never read, since it is there")
    assert project.locate(file).read_bytes() == content
