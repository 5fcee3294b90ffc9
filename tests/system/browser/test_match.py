"""Browser tests for watching a match on the site, as the losing team and as a visitor."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import expect

from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import OpenPage, screenshot

pytestmark = [pytest.mark.stack, pytest.mark.browser]


def test_two_clicks_lead_from_a_lost_pairing_to_the_deciding_move(open_page: OpenPage):
    page = open_page("kim")
    page.goto("/my-team/")
    page.get_by_role("link", name="Night Owls").first.click()
    page.get_by_role("link", name="Watch replay").first.click()
    # Each site picks its own random seeds, so the match may also be a draw.
    expect(page.locator(".viewer-summary")).to_contain_text(re.compile("wins by|Draw\\."))
    expect(page.locator(".viewer-figures")).to_be_in_viewport(ratio=1)
    expect(page.locator(".viewer-notebook")).to_be_visible()
    assert axe_violations(page) == []
    screenshot(page, "match")
    page.get_by_role("link", name="Debug").first.click()
    expect(page.locator("#debug")).to_contain_text("Late Risers")


def test_on_a_phone_the_controls_do_not_cover_the_board(open_page: OpenPage):
    page = open_page(width=360)
    page.set_viewport_size({"width": 360, "height": 640})
    page.goto("/matches/1/")
    expect(page.locator(".viewer-board")).to_be_in_viewport(ratio=1)
    board, deck = (page.locator(f".viewer-{part}").bounding_box() for part in ("board", "deck"))
    assert board["y"] + board["height"] <= deck["y"] + 1


def test_a_visitor_sees_the_board_but_no_debug_panel(open_page: OpenPage):
    page = open_page(width=360)
    page.goto("/matches/1/#move=40")
    expect(page.locator(".viewer-notebook")).to_have_count(0)
    expect(page.get_by_role("link", name="Debug")).to_have_count(0)
    for scheme in ("light", "dark"):
        page.emulate_media(color_scheme=scheme)  # type: ignore[arg-type]
        expect(page.locator("canvas").first).to_be_visible()
        assert axe_violations(page) == []
        screenshot(page, f"match-phone-{scheme}")
