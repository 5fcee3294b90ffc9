"""Tests for downloading the wheel that students install on their own computers."""

from __future__ import annotations

import io
import re
import zipfile

import pytest

from tournament.web.pages import student_package

pytestmark = pytest.mark.django_db


@pytest.fixture
def wheel(anonymous, settings):
    """The response from the wheel URL in the `pip install` command on the *Get started* page."""
    settings.SITE_URL = "https://contest.example"
    student_package.wheel_bytes.cache_clear()
    page = anonymous.get("/get-started/").content.decode()
    urls = set(re.findall(r"pip install (\S+\.whl)", page))
    assert len(urls) == 1
    yield anonymous.get(urls.pop().removeprefix(settings.SITE_URL))
    student_package.wheel_bytes.cache_clear()


def test_the_wheel_contains_the_engine_the_sandbox_and_the_command(wheel):
    with zipfile.ZipFile(io.BytesIO(b"".join(wheel.streaming_content))) as archive:
        names = set(archive.namelist())
        scripts = archive.read(f"{student_package.DIST_INFO}/entry_points.txt").decode()
    assert {"pacman_engine/layouts/nightgarden.lay", "pymw_bridge/interpreter/wasm.py"} < names
    assert "pacman-engine = " in scripts
    assert student_package.WHEEL in wheel["Content-Disposition"]


def test_get_started_shows_the_login_command_with_the_sites_url(anonymous, settings):
    settings.SITE_URL = "https://contest.example"
    assert "pacman-engine login https://contest.example<" in anonymous.get("/get-started/").text


def test_the_url_of_an_earlier_release_redirects_to_the_current_wheel(anonymous):
    response = anonymous.get("/kit/pacman_tournament-0.1.0-py3-none-any.whl")
    assert (response.status_code, response["Location"]) == (302, f"/kit/{student_package.WHEEL}")


def test_another_package_is_not_found(anonymous):
    assert anonymous.get("/kit/numpy-2.0.0-py3-none-any.whl").status_code == 404


def test_the_home_page_links_to_get_started(anonymous):
    assert 'href="/get-started/"' in anonymous.get("/").content.decode()


def test_a_team_without_a_submission_gets_a_link_to_get_started(client_of, bob, bobs_team):
    assert 'href="/get-started/"' in client_of(bob).get("/my-team/").content.decode()
