"""Tests for the master page, project configuration and account RPCs that precede attaching."""

from __future__ import annotations

import pytest

from pymw_bridge.boinc.protocol import account_rpc
from pymw_bridge.boinc.protocol.xml_reader import Element, Limits, parse
from tests.pymw_bridge.boinc.protocol.master_page import find_schedulers
from tests.pymw_bridge.boinc.protocol.recordings import recorded

URL = "http://127.0.0.1:8000/boinc/"


def read(body: bytes, root: str) -> Element:
    return parse(body, root, limits=Limits(nbytes=10_000))


def test_the_master_page_lines_match_the_official_servers() -> None:
    recording = recorded("master_page_lines.html").decode()
    assert account_rpc.write_master_page_lines("http://127.0.0.1:18080/tp_cgi/cgi") == recording


def test_a_client_finds_the_scheduler_on_the_page_once() -> None:
    page = f"<html>\n{account_rpc.write_master_page_lines(URL + 'scheduler?a=1')}</html>"
    assert find_schedulers(page) == [URL + "scheduler?a=1"]


def test_a_client_misses_a_scheduler_tag_late_in_a_long_line() -> None:
    line = account_rpc.write_master_page_lines(URL).splitlines()[0]
    assert find_schedulers("x" * 240 + line) == []


def test_a_scheduler_url_too_long_for_clients_is_rejected() -> None:
    with pytest.raises(ValueError, match="too long"):
        account_rpc.write_master_page_lines(URL + "x" * 220)


def test_the_project_configuration_matches_the_official_servers() -> None:
    official = read(recorded("project_config_reply.xml"), "project_config")
    platform = account_rpc.Platform(
        "x86_64-pc-linux-gnu", "Linux running on an AMD x86_64 or Intel EM64T CPU"
    )
    config = account_rpc.ProjectConfig(
        "Test Project",
        "http://127.0.0.1:18080/tp/",
        platforms=(platform,),
        client_account_creation=True,
    )
    ours = read(account_rpc.write_project_config(config), "project_config")
    for element in official.children:
        if element.name not in ("server_version", "platforms"):
            assert ours.text_of(element.name) == element.text
    theirs = next(next(official.all("platforms")).all("platform"))
    mine = next(next(ours.all("platforms")).all("platform"))
    assert [(each.name, each.text) for each in mine.children] == [
        (each.name, each.text) for each in theirs.children
    ]


def test_account_creation_is_disabled_by_default() -> None:
    ours = read(
        account_rpc.write_project_config(account_rpc.ProjectConfig("P", URL)), "project_config"
    )
    assert ours.flag_of("account_creation_disabled")
    assert ours.flag_of("client_account_creation_disabled")


def test_an_account_reply_contains_the_authenticator() -> None:
    key = "0123456789abcdef0123456789abcdef"
    official = read(recorded("lookup_account_reply.xml"), "account_out")
    ours = read(account_rpc.write_account(key), "account_out")
    assert ours.text_of("authenticator") == official.text_of("authenticator") == key


def test_an_error_has_the_boinc_number_and_a_custom_message() -> None:
    error = read(
        account_rpc.write_error(account_rpc.BoincError.BAD_PASSWD, "Wrong <password>"), "error"
    )
    assert error.integer_of("error_num", minimum=-1000) == -206
    assert error.text_of("error_msg") == "Wrong <password>"


def test_a_password_is_hashed_as_real_clients_do() -> None:
    # Computed with md5sum over "secretvol1@example.com".
    assert (
        account_rpc.passwd_hash("secret", "Vol1@Example.com") == "23abb999c6e844bb79566cbe681c2e12"
    )


@pytest.mark.parametrize("url", [URL, "https://pacman.uni.example/boinc/", "http://10.0.0.1/"])
def test_valid_master_urls_are_accepted(url: str) -> None:
    account_rpc.check_master_url(url)


@pytest.mark.parametrize(
    "url",
    [
        *["http://localhost:8000/boinc/", "ftp://a.example/", "127.0.0.1/", ""],
        *["http://a.example/boinc", "http://a.example//boinc/", "http://a.example/?a=/"],
        *[f"http://a.example/{'x' * 250}/", "http://a.example:65536/", "http://a.example:x/"],
    ],
)
def test_master_urls_that_clients_cannot_attach_to_are_rejected(url: str) -> None:
    with pytest.raises(ValueError, match=r"cannot attach to|longer than"):
        account_rpc.check_master_url(url)
