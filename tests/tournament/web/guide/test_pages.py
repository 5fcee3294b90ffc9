"""The guide on the site: all texts of docs/, linked soundly, and a search over them."""

from __future__ import annotations

import re
from functools import cache
from typing import Any

import pytest
from django.contrib.staticfiles import finders
from django.test import Client

from tests.tournament.web.agents.pages import Page
from tournament.web.guide import loader
from tournament.web.guide.contents import FOLDER, NAMES

pytestmark = pytest.mark.django_db
PAGES = ["/guide/", *(f"/guide/{name}/" for name in NAMES), "/guide/search/?q=time"]


@cache
def page(address: str) -> str:
    """Texts are the same for everybody, and each is asked for by many tests."""
    answer = Client().get(address)
    assert answer.status_code == 200, address
    return answer.text


def test_the_guide_has_every_text_of_the_documentation() -> None:
    assert sorted(NAMES) == sorted(path.stem for path in FOLDER.glob("*.md"))


@pytest.mark.parametrize("address", PAGES)
def test_its_pages_are_sound_html(address: str) -> None:
    faults = Page(page(address)).faults
    assert [fault for fault in faults if not fault.startswith("<a> leaves the site")] == []


@pytest.mark.parametrize("address", PAGES)
def test_every_link_between_its_pages_leads_to_what_is_there(address: str) -> None:
    links = re.findall(r'href="(/guide/[^"#]*|)#([^"]+)"', page(address))
    assert len(links) > 3
    for target, anchor in links:
        assert f'id="{anchor}"' in page(target or address), (target, anchor)


def test_pictures_are_served() -> None:
    pictures = re.findall(r'<img src="/static/([^"]+)"', page("/guide/rules/"))
    assert pictures
    assert all(finders.find(picture) for picture in pictures)


def test_a_text_is_read_once(anonymous: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    page("/guide/api/")
    monkeypatch.setattr(loader, "FOLDER", None)
    assert anonymous.get("/guide/api/").status_code == 200


def test_what_this_site_sets_itself_is_told(anonymous: Any, settings: Any) -> None:
    settings.UPLOAD_MAX_BYTES, settings.UPLOADS_PER_HOUR = 7_000_000, 3
    text = anonymous.get("/guide/").text
    assert "7.0 MB" in text
    assert "3 per hour" in text


def test_the_first_page_leads_to_what_one_needs_at_home() -> None:
    for address in ("/get-started/", "/runtime/", "/layouts/"):
        assert f'href="{address}"' in page("/guide/")


def test_there_is_no_page_of_another_name(anonymous: Any) -> None:
    assert anonymous.get("/guide/passwords/").status_code == 404
