"""Browser test that the editor marks the line of a timeout."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.pacman_engine.match.timeout_teams import marked_line, team
from tests.system.browser.conftest import OpenPage, screenshot
from tests.system.browser.test_play import press, visit, write

pytestmark = [pytest.mark.stack, pytest.mark.browser]


def test_an_infinite_loop_is_marked_at_its_line(open_page: OpenPage):
    archive = team(act="while True:  # here\n    time.sleep(0.1)")
    page = visit(open_page())
    write(page, archive.files["myTeam.py"].decode())
    press(page, "Run")
    expect(page.locator(".play-faulty")).to_contain_text("# here")
    expect(page.get_by_text(f"chooseTarget(), line {marked_line(archive)}").first).to_be_attached()
    screenshot(page, "play-timeout")
