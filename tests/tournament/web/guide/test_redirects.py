"""Tests that guide links from earlier releases still lead to the right page and section."""

from __future__ import annotations

import pytest

from tournament.web.guide.redirects import MOVED_SECTIONS
from tournament.web.guide.search.index import locations

RELEASED_PAGES = (
    *("students", "recipes", "api", "agents", "ratings", "instructors", "term", "operators"),
    *("machines", "volunteers", "pymw", "sandbox", "figures", "developers"),
    *("internals", "testing", "releasing", "formats", "pymw-migration"),
    *("privacy", "dashboard", "series", "extensions", "validation", "gradebook", "downloads"),
    *("reports", "tokens"),
    *("containers", "debian", "backups", "disk-space", "logging", "monitoring"),
)


@pytest.mark.django_db
@pytest.mark.parametrize("name", RELEASED_PAGES)
def test_a_released_url_opens_a_page(anonymous, name):
    response = anonymous.get(f"/guide/{name}/", follow=True)
    assert response.status_code == 200
    assert [status for _, status in response.redirect_chain] in ([], [301])


def test_every_moved_section_has_an_existing_target():
    existing = {link for one in locations() for link in (one.link, f"{one.name}.md")}
    targets = {link for moved in MOVED_SECTIONS.values() for link in moved.values()}
    assert targets - existing == set()
