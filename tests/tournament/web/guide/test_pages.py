"""Tests that the site's guide serves every file in `docs/` as valid HTML with working links."""

from __future__ import annotations

import re
from functools import cache
from typing import Any

import pytest
from django.contrib.staticfiles import finders
from django.test import Client

from tests.tournament.web.agents.html_checker import HtmlChecker
from tournament.web.guide import loader
from tournament.web.guide.contents import FOLDER, NAMES

pytestmark = pytest.mark.django_db
PAGES = ["/guide/", *(f"/guide/{name}/" for name in NAMES), "/guide/search/?q=time"]


@cache
def page(address: str) -> str:
    """Return the HTML at a guide URL.

    The result is cached because it is the same for every visitor and many tests need it.
    """
    response = Client().get(address)
    assert response.status_code == 200, address
    return response.text


def test_the_guide_includes_every_documentation_file() -> None:
    assert sorted(NAMES) == sorted(path.stem for path in FOLDER.glob("*.md"))


@pytest.mark.parametrize("address", PAGES)
def test_guide_pages_are_valid_html(address: str) -> None:
    faults = HtmlChecker(page(address)).faults
    assert [fault for fault in faults if not fault.startswith("<a> leaves the site")] == []


@pytest.mark.parametrize("address", PAGES)
def test_every_link_to_a_guide_section_has_a_target(address: str) -> None:
    links = re.findall(r'href="(/guide/[^"#]*|)#([^"]+)"', page(address))
    assert len(links) > 3
    for target, anchor in links:
        assert f'id="{anchor}"' in page(target or address), (target, anchor)


def test_images_are_served() -> None:
    pictures = re.findall(r'<img src="/static/([^"]+)"', page("/guide/rules/"))
    assert pictures
    assert all(finders.find(picture) for picture in pictures)


def test_a_markdown_file_is_read_only_once(anonymous: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    page("/guide/api/")
    monkeypatch.setattr(loader, "FOLDER", None)
    assert anonymous.get("/guide/api/").status_code == 200


def test_the_guide_shows_this_sites_upload_limits(anonymous: Any, settings: Any) -> None:
    settings.UPLOAD_MAX_BYTES, settings.UPLOADS_PER_HOUR = 7_000_000, 3
    text = anonymous.get("/guide/").text
    assert "7.0 MB" in text
    assert "3 per hour" in text


def test_the_index_links_to_downloads_for_local_use() -> None:
    for address in ("/get-started/", "/runtime/", "/layouts/"):
        assert f'href="{address}"' in page("/guide/")


def test_an_unknown_page_is_not_found(anonymous: Any) -> None:
    assert anonymous.get("/guide/passwords/").status_code == 404
