"""Tests for the API and its reference page within the site's middleware and settings."""

import json
import os
import re
import subprocess
import sys

import pytest
from django.contrib.staticfiles import finders
from django.db import OperationalError, connection
from django.test import Client

from tests.live_site import ROOT
from tests.tournament.web.api.clients import API, api_client, problem_of
from tournament.domain.courses.models import Course
from tournament.processes.backup import guard
from tournament.web.api.problems import CONTENT_TYPE
from tournament.web.monitoring import request_times

pytestmark = pytest.mark.django_db
REFERENCE = f"{API}/docs"


@pytest.mark.parametrize("path", ["/api", "/api/", REFERENCE, f"{REFERENCE}/"])
def test_the_reference_is_open_even_if_the_course_is_private(client, path):
    Course.objects.update(is_private=True, name="Secret course")
    page = client.get(path, follow=True)
    assert page.status_code == 200
    assert f'data-schema="{API}/openapi.json"' in page.text
    assert "Secret course" not in page.text
    assert client.get(f"{API}/openapi.json").status_code == 200


def test_the_reference_links_to_files_and_guide_pages_that_exist(client):
    page = client.get(REFERENCE).text
    assert all(map(finders.find, re.findall(r'"/static/([^"#]+)', page)))
    for path in ("/guide/rest-api/", "/guide/terminal/#create-a-token"):
        assert f'href="{path}"' in page
        assert client.get(path).status_code == 200


def test_a_head_request_gets_the_headers_of_a_get_request(client):
    for path in (f"{API}/courses", f"{API}/me"):
        head, get = client.head(path), client.get(path)
        assert (head.status_code, head.content) == (get.status_code, b"")
        assert head["Content-Length"] == str(len(get.content))


@pytest.mark.parametrize("debug", [False, True])
def test_errors_keep_their_format_in_a_database_outage_and_in_debug_mode(settings, bob, debug):
    def fail(*_):
        raise OperationalError("secret host is unreachable")

    settings.DEBUG = debug
    client = api_client(bob)
    client.raise_request_exception = False
    assert problem_of(client.get(f"{API}/nothing")) == (404, "not-found")
    assert problem_of(client.get(f"{API}/me", HTTP_HOST="wrong.example")) == (400, "bad-request")
    with connection.execute_wrapper(fail):
        response = client.get(f"{API}/me")
    assert problem_of(response) == (500, "server-error")
    assert "secret host" not in response.text


def test_errors_keep_their_format_during_a_restore():
    started = []
    [body] = guard._unavailable({"PATH_INFO": f"{API}/me"}, lambda *start: started.extend(start))
    assert dict(started[1])["Content-Type"] == CONTENT_TYPE
    assert json.loads(body)["status"] == 503


def test_an_https_site_does_not_answer_over_http(settings, bob):
    settings.SECURE_SSL_REDIRECT, settings.SECURE_SSL_HOST = True, "testserver"
    client = api_client(bob)
    assert client.get(f"{API}/me")["Location"] == f"https://testserver{API}/me"
    assert client.get(f"{API}/me", secure=True).status_code == 200


def test_metrics_name_the_endpoint_but_no_text_from_the_client(settings):
    settings.METRICS_TOKEN = "x" * 32
    client = Client()
    client.head(f"{API}/courses/first")
    client.delete(f"{API}/me/token")
    client.get(f"{API}/no-such-url")
    assert set(request_times.recorder().totals()) == {
        ("api:get_course", "HEAD", 200),
        ("api:revoke_own_token", "DELETE", 401),
        ("unmatched", "GET", 404),
    }


def test_the_site_starts_without_importing_the_apis_libraries(tmp_path):
    program = (
        "import sys, django; django.setup()\n"
        "from django.core.handlers.wsgi import WSGIHandler; WSGIHandler()\n"
        "import tournament.urls, tournament.processes.backup.guard\n"
        "print(sorted({'ninja', 'pydantic'} & set(sys.modules)))"
    )
    environment = os.environ | {"VAR_DIR": str(tmp_path)}
    command = [sys.executable, "-c", program]
    assert subprocess.check_output(command, cwd=ROOT, env=environment, text=True) == "[]\n"
