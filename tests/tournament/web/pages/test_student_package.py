"""What students install at home: a page offers it, and everybody can have it."""

from __future__ import annotations

import io
import re
import zipfile

import pytest

from tournament.web.pages import student_package

pytestmark = pytest.mark.django_db


@pytest.fixture
def wheel(anonymous, settings):
    """The answer to the address that the page tells people to give to pip."""
    settings.SITE_URL = "https://contest.example"
    student_package.packed.cache_clear()
    page = anonymous.get("/get-started/").content.decode()
    addresses = set(re.findall(r"pip install (\S+\.whl)", page))
    assert len(addresses) == 1
    yield anonymous.get(addresses.pop().removeprefix(settings.SITE_URL))
    student_package.packed.cache_clear()


def test_pip_gets_the_engine_the_sandbox_and_their_command_from_the_page(wheel):
    with zipfile.ZipFile(io.BytesIO(b"".join(wheel.streaming_content))) as archive:
        names = set(archive.namelist())
        scripts = archive.read(f"{student_package.INFORMATION}/entry_points.txt").decode()
    assert {"pacman_engine/layouts/nightgarden.lay", "pymw_bridge/interpreter/wasm.py"} < names
    assert "pacman-engine = " in scripts
    assert student_package.WHEEL in wheel["Content-Disposition"]


def test_the_url_of_an_earlier_release_redirects_to_the_current_wheel(anonymous):
    answer = anonymous.get("/kit/pacman_tournament-0.1.0-py3-none-any.whl")
    assert (answer.status_code, answer["Location"]) == (302, f"/kit/{student_package.WHEEL}")


def test_another_package_is_not_found(anonymous):
    assert anonymous.get("/kit/numpy-2.0.0-py3-none-any.whl").status_code == 404


def test_the_page_is_found_by_who_has_just_arrived(anonymous):
    assert 'href="/get-started/"' in anonymous.get("/").content.decode()


def test_the_page_is_found_by_who_has_no_agent_yet(client_of, bob, bobs_team):
    assert 'href="/get-started/"' in client_of(bob).get("/my-team/").content.decode()
