"""Browser tests for the Play page of a course with its own rules and a library."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from playwright.sync_api import Page, expect

from tests.live_site import Site
from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import OpenPage, screenshot
from tests.system.browser.test_play import AGENT, expect_status, press, visit, write

pytestmark = [pytest.mark.stack, pytest.mark.browser]
SET_GAME = """\
from pacman_engine.teams.library import Library
from tests.tournament.web.library.games import set_game
files = {"paths.py": b"def shortest():\\n    return 1 / 0\\n", "tools/grids.py": b"WIDTH = 3\\n"}
set_game(1, %s)
"""
GAME = (
    "Library(files), rules='classic,sight=all,food=eaten', length=80, "
    "layouts=['glowworm', 'citadel']"
)


@pytest.fixture
def page(site: Site, open_page: OpenPage) -> Iterator[Page]:
    site.run("manage.py", "shell", "-c", SET_GAME % GAME)
    page = open_page()
    page.goto("/guide/")
    page.evaluate("localStorage.clear()")
    yield visit(page)
    page.evaluate("localStorage.clear()")
    site.run("manage.py", "shell", "-c", SET_GAME % "None")


def test_matches_use_the_courses_game_and_library(page: Page):
    write(page, AGENT.format("from tools.grids import WIDTH; state.getLegalActions(WIDTH)"))
    page.locator("#layout-menu summary").click()
    press(page, "Run on all layouts")
    expect_status(page, "won, . drawn")
    rows = page.locator("#all-layouts tbody tr")
    expect(rows).to_have_count(2)
    expect(rows.locator("td:nth-of-type(3)")).to_have_text(["80", "80"])
    write(page, AGENT.format("import paths; paths.shortest()"))
    press(page, "Run")
    expect(page.locator(".play-place")).to_contain_text("myTeam.py, line 6")
    screenshot(page, "play-course-game")


def test_the_editor_completes_and_shows_the_library_without_changing_it(page: Page):
    page.locator("#menu summary").click()
    press(page, "Open a library file…")
    page.get_by_label("File name").fill("path")
    expect(page.locator("#library-dialog li")).to_have_count(1)
    assert axe_violations(page) == []
    screenshot(page, "play-library-dialog")
    page.keyboard.press("Enter")
    code, draft = (
        page.get_by_role("textbox", name="Code of"),
        page.locator("#version").input_value(),
    )
    code.press("Enter")
    page.keyboard.type("x")
    expect(code).to_have_text("def shortest():    return 1 / 0")
    expect(page.locator("#version")).to_have_value(draft)
    screenshot(page, "play-library-file")
    page.get_by_role("tab", name="myTeam.py").click()
    for text, name in (("import pa", "paths"), ("from tools.grids import W", "WIDTH")):
        write(page, text)
        page.keyboard.press("Control+Space")
        expect(page.locator(".cm-tooltip-autocomplete")).to_contain_text(name)
        page.keyboard.press("Escape")
