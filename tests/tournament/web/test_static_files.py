"""Tests for the versioned, compressed static files of a running web server."""

from __future__ import annotations

import gzip
import re
from urllib.parse import urljoin

import pytest
from django.http import HttpResponse
from django.templatetags.static import static
from django.test import RequestFactory
from django.test.client import ClientHandler

from tournament.core.http import static_files

pytestmark = pytest.mark.django_db
A_YEAR = "max-age=31536000"


@pytest.fixture(autouse=True)
def _production(settings, monkeypatch, tmp_path):
    monkeypatch.setattr(static_files, "_published", None)
    (tmp_path / "more").mkdir()
    settings.STATICFILES_DIRS = [settings.STATICFILES_DIRS[0], tmp_path / "more"]


def django(environ, start_response):
    response = ClientHandler()(environ)
    start_response(f"{response.status_code} ", list(response.items()))
    return [response.getvalue()]


def started():
    """Return a function that requests a URL from a web process that has just started."""
    application = static_files.with_static_files(django)

    def get(url):
        response = HttpResponse()

        def start_response(status, headers):
            response.status_code = int(status[:3])
            for name, value in headers:
                response[name] = value

        request = RequestFactory().get(url, headers={"Accept-Encoding": "gzip"})
        response.content = application(request.environ, start_response)
        return response

    return get


def content(response):
    assert response.status_code == 200
    body = response.getvalue()
    return gzip.decompress(body) if response.get("Content-Encoding") else body


def test_a_page_needs_few_files_which_are_compressed_and_kept_for_a_year():
    get = started()
    urls = set(re.findall(r'"(/static/[^"#]+)', get("/tournaments/").text))
    assert 2 <= len(urls) <= 4
    for url in urls:
        response = get(url)
        assert A_YEAR in response["Cache-Control"]
        assert response["X-Content-Type-Options"] == "nosniff"
        assert response.get("Content-Encoding") == "gzip" or url.endswith(".svg")
        text = content(response).decode()
        assert not re.search(r"^(@import|import|export) |\bimport\(", text, re.MULTILINE)
    sheet = static(static_files.SHEET)
    fonts = re.findall(r"url\(([^)]+woff2)\)", content(get(sheet)).decode())
    assert {content(get(urljoin(sheet, font)))[:4] for font in fonts} == {b"wOF2"}


def test_a_changed_file_gets_a_new_url_and_earlier_urls_keep_working(settings, tmp_path):
    urls = ["/static/note.txt"]
    for text in (b"old", b"new"):
        (tmp_path / "more/note.txt").write_bytes(text)
        get = started()
        urls.append(static("note.txt"))
    responses = [get(url) for url in urls]
    assert [A_YEAR in one["Cache-Control"] for one in responses] == [False, False, True]
    assert set(map(content, responses)) == {b"new"}
    assert len(list(settings.VAR.glob("static/*/note.txt"))) == 1


def test_a_web_worker_has_its_policy_under_every_url():
    get, name = started(), "js/host/worker.js"
    for url in (static(name), f"/static/{name}", f"/static/{'0' * 12}/{name}"):
        assert "default-src 'none'" in get(url)["Content-Security-Policy"]


@pytest.mark.parametrize("name", ["site.css", "site.css.gz"])
def test_a_damaged_file_is_replaced_at_the_next_start(name, settings):
    whole = content(started()(static(static_files.SHEET)))
    (path,) = settings.VAR.glob(f"static/*/css/{name}")
    path.write_bytes(b"")
    assert content(started()(static(static_files.SHEET))) == whole


def test_the_source_files_are_served_if_nothing_can_be_written(settings, caplog):
    (settings.VAR / "static").touch()
    get = started()
    assert b"@import" in content(get(static(static_files.SHEET)))
    assert str(settings.VAR / "static") in caplog.text
