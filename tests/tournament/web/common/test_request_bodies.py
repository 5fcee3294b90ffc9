"""Tests that input which the site did not read is never taken for absent."""

import json
from io import BytesIO

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test.client import BOUNDARY, MULTIPART_CONTENT, encode_multipart

from tests.tournament.web.api.clients import API, api_client, problem_of
from tests.tournament.web.api.operations import document, operations
from tournament.domain.courses.models import Course

FORM, JSON = "application/x-www-form-urlencoded", "application/json"
PAGE = "/instructor/course/access/"
FIELDS = {"access": "roster", "time_zone": "UTC", "name": "AI 2027"}


def send(client, path, body, kind, method="POST", **environ):
    return client.generic(method, path, body, kind, **{"wsgi.input": BytesIO(body)}, **environ)


def chunked(is_terminated=True):
    headers = {"CONTENT_LENGTH": "", "HTTP_TRANSFER_ENCODING": "chunked"}
    return headers | {"wsgi.input_terminated": is_terminated}


@pytest.fixture
def role_path(course, bob):
    return f"{API}/people/{course.enrolments.get(user=bob).pk}/role"


def test_a_chunked_body_is_read(ada, role_path, client_of):
    body = b'{"role": "assistant"}'
    assert send(api_client(ada), role_path, body, JSON, "PUT", **chunked()).status_code == 200
    form = encode_multipart(BOUNDARY, FIELDS)
    send(client_of(ada), PAGE, form, MULTIPART_CONTENT, **chunked())
    assert Course.objects.get().name == "AI 2027"


def test_a_chunked_body_that_cannot_be_read_needs_a_length(ada, role_path, settings, client):
    api, body, wanted = api_client(ada), b'{"role": "assistant"}', (411, "length-required")
    assert problem_of(send(api, role_path, body, JSON, "PUT", **chunked(False))) == wanted
    assert send(client, "/boinc/scheduler", body, "text/xml", **chunked()).status_code == 411
    settings.DATA_UPLOAD_MAX_MEMORY_SIZE = len(body) - 1
    assert problem_of(send(api, role_path, body, JSON, "PUT", **chunked())) == wanted


@pytest.mark.parametrize("arrived", [b"", b'{"role": "assistant"}'])
def test_a_json_body_that_ends_early_is_refused(ada, role_path, arrived):
    response = send(api_client(ada), role_path, arrived, JSON, "PUT", CONTENT_LENGTH="40")
    assert problem_of(response) == (400, "incomplete-upload")


def test_a_form_that_ends_early_saves_nothing(ada, client_of):
    client, short = client_of(ada), b"access=roster&time_zone=UTC&name=AI"
    assert send(client, PAGE, short, FORM, CONTENT_LENGTH="50").status_code == 400
    body = encode_multipart(BOUNDARY, FIELDS | {"file": SimpleUploadedFile("a", b"x" * 200_000)})
    for length in (len(body), len(body) - 100):
        response = send(client, PAGE, body[:-100], MULTIPART_CONTENT, CONTENT_LENGTH=str(length))
        assert response.status_code == 400
    assert Course.objects.get().name == "Pacman"


@pytest.mark.parametrize("kind", ["", "text/plain", JSON])
def test_a_form_of_another_type_is_not_taken_for_an_empty_one(ada, client_of, kind):
    assert send(client_of(ada), PAGE, b"name=AI", kind).status_code == 415


@pytest.mark.parametrize("kind", ["", "text/plain", FORM])
def test_json_is_read_whatever_its_type(ada, role_path, kind):
    response = send(api_client(ada), role_path, b'{"role": "assistant"}', kind, "PUT")
    assert response.json()["role"] == "assistant"


def test_an_endpoint_refuses_what_it_would_ignore(ada, role_path, course, bob):
    api, person = api_client(ada), role_path.removesuffix("/role")
    for method, path, body in (
        ("PUT", f"{role_path}?confirm=true", b'{"role": "assistant"}'),
        ("DELETE", f"{person}?dry_run=1", b""),
        ("DELETE", person, b'{"dry_run": true}'),
        ("GET", f"{API}/courses", b'{"limit": 1}'),
    ):
        assert problem_of(send(api, path, body, JSON, method)) == (422, "invalid"), path
    assert course.enrolments.filter(user=bob, role="student", has_left=False).exists()
    assert api.get(f"{API}/courses?_=1").status_code == 200
    assert send(api, person, b"{ }", JSON, "DELETE").status_code == 204


def test_every_json_body_rejects_unknown_keys():
    schemas = document()["components"]["schemas"]
    names = [
        one.rpartition("/")[2]
        for operation in operations().values()
        for one in _references(operation.details.get("requestBody"))
    ]
    for name in names:
        names += {one.rpartition("/")[2] for one in _references(schemas[name])} - {*names}
        if "properties" in schemas[name]:
            assert schemas[name].get("additionalProperties") is False, name


def _references(part):
    return [one for one in json.dumps(part).split('"') if one.startswith("#/components/")]


def test_json_without_a_length_is_not_taken_for_no_body(ada, role_path):
    answer = send(api_client(ada), role_path, b"{}", JSON, "PUT", CONTENT_LENGTH="")
    assert problem_of(answer) == (411, "length-required")
