"""An instructor's weekly work in the season table, with a count of clicks from that page."""

from __future__ import annotations

import pytest
from playwright.sync_api import Locator, Page, expect

from tests.system.browser.term.conftest import Step
from tests.system.browser.term.instructor import Instructor
from tests.system.browser.test_pages import OVERFLOW

pytestmark = [pytest.mark.stack, pytest.mark.browser]

LEAGUE = "/series/1/season/"
IS_UNCOVERED = """() => {
    const link = document.activeElement, { x, y, width, height } = link.getBoundingClientRect();
    return link.contains(document.elementFromPoint(x + width / 2, y + height / 2));
}"""


def cell(page: Page, team: str, week: int) -> Locator:
    return page.locator("#season tbody tr:not(.student)", has_text=team).locator("td").nth(week - 1)


def at_the_league(page: Page, step: Step, season: str) -> Instructor:
    step("add_instructor")
    step(season)
    ada = Instructor(page)
    ada.sign_in()
    page.goto(LEAGUE)
    ada.clicks = 0
    return ada


def test_the_weekly_work_takes_few_clicks(page: Page, step: Step) -> None:
    ada = at_the_league(page, step, "play_half_a_season")

    def finished_within(clicks: int) -> None:
        print(f"{ada.clicks} clicks")
        assert ada.clicks <= clicks
        page.goto(LEAGUE)
        ada.clicks = 0

    ada.look("season")
    expect(cell(page, "Cedar", 4)).to_contain_text("crashed")
    expect(cell(page, "Birch", 3)).to_contain_text("late")
    ada.follow("Release 8 Apr")
    ada.look("season-release")
    ada.submit("Release results and grades")
    expect(page.locator("#status")).to_contain_text("Released.")
    finished_within(2)

    ada.open(cell(page, "Elm", 6).get_by_role("link"))
    ada.look("season-cell")
    ada.main.get_by_label("Extra hours").fill("120")
    page.locator("#give").get_by_label("Reason").fill("Ill")
    ada.submit("Give extra time")
    finished_within(4)
    expect(cell(page, "Elm", 6)).to_contain_text("extra time")

    ada.open(cell(page, "Alder", 2).get_by_role("link"))
    lost = page.locator("#pairings tbody tr", has_text="Lost").first
    ada.open(lost.get_by_role("link", name="Match 1"))
    ada.follow("Correct result")
    form = page.locator("#correct-1")
    ada.click(form.get_by_label("awarded to Alder"))
    form.get_by_label("Reason").fill("The layout was wrong")
    ada.open(form.get_by_role("button", name="Preview correction"))
    ada.submit("Correct result")
    finished_within(6)
    cell(page, "Alder", 2).get_by_role("link").click()
    expect(page.locator("#pairings")).to_contain_text("ruling")

    page.goto(LEAGUE)
    ada.click(ada.main.get_by_role("button", name="22 Apr"))
    ada.look("season-run")
    ada.main.get_by_role("textbox", name="New date").fill("2027-04-23")
    ada.submit("Move run")
    expect(page.locator("#season thead")).to_contain_text("23 Apr")


def test_a_large_season_works_by_keyboard_on_a_phone(page: Page, step: Step) -> None:
    page.set_viewport_size({"width": 360, "height": 740})
    ada = at_the_league(page, step, "play_a_large_season")
    ada.look("season-large")
    page.locator("#season thead a").last.focus()
    focused = page.locator(":focus")
    page.keyboard.press("Tab")
    expect(focused).to_have_text("Team 001")
    for key in (*["ArrowDown"] * 20, *["ArrowRight"] * 14, *["ArrowUp"] * 19, *["ArrowLeft"] * 13):
        page.keyboard.press(key)
        assert page.evaluate(IS_UNCOVERED), key
    assert len(set(page.evaluate(OVERFLOW))) == 1
    with page.expect_navigation():
        page.keyboard.press("Enter")
    expect(page.locator("h1")).to_have_text("Team 002 on 4 March")
    ada.look("season-cell-phone")
    assert len(set(page.evaluate(OVERFLOW))) == 1
    page.go_back()
    cell(page, "Team 002", 1).get_by_role("link").focus()
    page.keyboard.press("Tab")
    expect(focused).to_have_text("Next")

    ada.main.get_by_label("Search the teams").fill("117")
    ada.submit("Search")
    for _ in range(4):
        ada.follow("Later")
    expect(page.locator("#season tbody th")).to_have_text(["Team 117"])
    expect(page.locator("#season thead")).to_contain_text("4 May")
