"""Browser tests for what the editor and the site show about the line at which an agent failed."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from pacman_engine.cli import main
from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import OpenPage, screenshot
from tests.system.browser.test_play import (
    AGENT,
    expect_failure_in_view,
    expect_status,
    press,
    visit,
    write,
)
from tests.system.browser.test_upload import drag

pytestmark = [pytest.mark.stack, pytest.mark.browser]
CRASHES = AGENT.format(
    "food, tag = self.getFood(state).asList(), '<b>x</b>'\n"
    "        if state.data.timeleft < 1190: print(food[self.index + 99], tag)"
)


@pytest.mark.parametrize("width", [1280, 360])
def test_the_editor_shows_the_variables_and_debug_emphasises_the_line(open_page: OpenPage, width):
    page = visit(open_page(width=width))
    write(page, CRASHES)
    press(page, "Run")
    variables = page.locator(".play-error + .play-variables")
    expect(variables).to_contain_text("tag = '<b>x</b>'")
    expect(variables).to_contain_text("food = [(")
    screenshot(page, f"crash-variables-{width}")
    expect(page.locator(".play-faulty")).to_have_css("outline-style", "none")
    press(page, "Debug")
    expect(page.locator(".play-faulty")).to_have_css("outline-style", "solid")
    expect(variables).to_be_in_viewport()
    expect_status(page, "line 7")
    screenshot(page, f"crash-debug-{width}")
    assert page.evaluate("document.documentElement.scrollWidth") <= width
    assert axe_violations(page) == []


def test_an_illegal_action_names_its_agent_and_line(open_page: OpenPage):
    page = visit(open_page())
    write(page, AGENT.format("if self.index >= 2: return 'Up'"))
    press(page, "Run")
    expect_failure_in_view(page)
    expect(page.locator(".play-faulty")).to_contain_text("return 'Up'")
    expect(page.locator(".play-place")).to_contain_text("line 6, agent 2")
    screenshot(page, "crash-illegal")


def test_a_dropped_folder_from_new_opens_as_one_file(open_page: OpenPage, tmp_path):
    main(["new", str(tmp_path / "mine")])
    page = visit(open_page())
    drag(page, page.locator("#editor"), tmp_path / "mine")
    expect_status(page, "Opened mine.zip")
    expect(page.locator("#files").get_by_role("tab", include_hidden=True)).to_have_text(
        ["myTeam.py"]
    )
    expect(page.locator("#findings > *")).to_have_count(0)
