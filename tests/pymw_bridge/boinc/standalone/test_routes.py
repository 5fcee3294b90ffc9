"""Tests for the URL routes of a standalone project, other than file transfers."""

from __future__ import annotations

import pytest

from tests.pymw_bridge.boinc.protocol.master_page import find_schedulers
from tests.pymw_bridge.boinc.standalone.http_client import LINUX, publish, read_until_closed


def test_the_master_page_leads_to_the_scheduler(project, ask):
    response, page = ask("GET", "")
    assert (response.status, response.headers.get_content_type()) == (200, "text/html")
    assert find_schedulers(page.decode()) == [f"{project.settings.master_url}scheduler"]
    assert b"Tests &amp; Co" in page


def test_the_configuration_lists_platforms_with_an_app_version(project, tmp_path, ask):
    _, before = ask("GET", "get_project_config.php")
    publish(project, tmp_path)
    _, after = ask("GET", "get_project_config.php")
    assert LINUX.encode() not in before
    assert LINUX.encode() in after
    assert b"<account_creation_disabled/>" in after
    assert b"Tests &amp; Co" in after


@pytest.mark.parametrize(("page", "number"), [("lookup", b"-136"), ("create", b"-208")])
def test_account_lookup_and_creation_by_email_are_rejected(ask, page, number):
    response, reply = ask("GET", f"{page}_account.php?email_addr=a%40b.c&passwd_hash=" + "0" * 32)
    assert response.status == 200
    assert b"<error_num>" + number + b"</error_num>" in reply


@pytest.mark.parametrize(
    "address",
    [
        "nothing",
        "download/",
        "download/nothing",
        "download/..%2fproject.json",
        "download/../project.json",
        "download/%2e%2e/keys/secret",
        "download/a/b/c/d",
        "scheduler/more",
        "file_upload_handler/a",
        "%00",
        "download/%ff%00",
    ],
)
def test_unknown_paths_return_404(ask, address):
    assert ask("GET", address)[0].status == 404


def test_paths_outside_the_project_url_return_404(raw):
    for path in (b"/", b"/scheduler", b"http://127.0.0.1/boinc/"):
        reply = read_until_closed(raw(b"GET " + path + b" HTTP/1.1\r\nConnection: close\r\n\r\n"))
        assert reply.startswith(b"HTTP/1.1 404 "), path


@pytest.mark.parametrize(
    ("method", "address", "allowed"),
    [
        ("POST", "", "GET, HEAD"),
        ("GET", "scheduler", "POST"),
        ("GET", "file_upload_handler/a/b", "POST"),
        ("POST", "download/a", "GET, HEAD"),
    ],
)
def test_a_wrong_method_returns_405_with_the_allowed_methods(ask, method, address, allowed):
    response, _ = ask(method, address)
    assert (response.status, response.headers["Allow"]) == (405, allowed)


def test_an_unknown_method_is_refused(ask):
    assert ask("DELETE", "scheduler")[0].status == 501
