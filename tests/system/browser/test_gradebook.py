"""Editing the gradebook's cells in place, in a browser."""

from collections.abc import Iterator

import pytest
from playwright.sync_api import Page, expect

from tests.live_site import Site
from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import OpenPage, screenshot, sign_in

pytestmark = [pytest.mark.stack, pytest.mark.browser]
BOOK = "/instructor/gradebook/"


@pytest.fixture
def page(fresh_page: Page, site: Site) -> Iterator[Page]:
    """The gradebook with an empty manual column. Chromium logs a refused grade as an error."""
    sign_in(fresh_page, "ada")
    fresh_page.goto(f"{BOOK}columns/new/")
    fresh_page.get_by_label("Name").fill("Report")
    fresh_page.get_by_label("Maximum marks").fill("20")
    fresh_page.get_by_role("button", name="Add column").click()
    expect(fresh_page.locator(".is-editable")).to_be_visible()
    yield fresh_page
    site.run("-m", "tests.seed_site", "remove-grading", "Report")


def test_grades_are_typed_into_the_gradebook(page: Page, open_page: OpenPage) -> None:
    other = open_page("ada")
    other.goto(BOOK)
    cells, problems = "tbody td:has(a[href*=students])", page.locator("#cell-bar [role=alert]")
    first, second, third = (page.locator(cells).nth(row) for row in range(3))

    first.click()
    page.keyboard.type("17,5\nex\n21\n")
    expect(problems).to_contain_text("21 is above the maximum of 20.")
    expect(first).to_have_text("17.50")
    expect(second).to_have_text("Excused")
    screenshot(page, "gradebook-editing")
    assert axe_violations(page) == []

    other.locator(cells).nth(2).click()
    other.keyboard.type("9\n")
    expect(other.locator(cells).nth(2)).to_have_text("9.00")
    third.click()
    page.keyboard.type("12\n")
    expect(problems).to_contain_text("set to 9 of 20")
    expect(third).to_have_text("9.00")

    first.get_by_role("link").press("Enter")
    expect(first.get_by_role("textbox")).to_have_value("17.5")
    page.keyboard.type("3")
    page.keyboard.press("Escape")
    page.keyboard.press("ArrowDown")
    page.keyboard.press("Delete")
    page.keyboard.press("Enter")
    expect(second).not_to_have_text("Excused")
    expect(first).to_have_text("17.50")
    expect(page.locator("#columns")).to_contain_text("2 not released")

    page.get_by_role("link", name="Release Report").first.click()
    page.goto(f"{page.url}?choose")
    expect(page.locator("#release-summary")).to_contain_text("2 of 2 grades")
    for box in page.locator("[type=checkbox][name=only]").all():
        box.uncheck()
    expect(page.locator("#release-summary")).to_contain_text("0 of 2 grades")


def test_marks_are_imported_through_their_preview(page: Page) -> None:
    page.locator("summary", has_text="Columns and weights").click()
    page.get_by_role("link", name="Edit or import").click()
    table = "Login,Late days,Essay /40,Comment\nbob,1,34,Clear and short\numa,0,12,\neve,0,#REF!,\n"
    file = {"name": "marks.csv", "mimeType": "text/csv", "buffer": table.encode()}
    page.locator("[type=file]").set_input_files(file)
    page.get_by_role("button", name="Save column").click()
    page.get_by_label("“Essay /40”").check()
    page.keyboard.press("Enter")
    page.get_by_label("give them the marks").check()  # Anybody could have chosen "bob".
    page.keyboard.press("Enter")

    expect(page.get_by_role("row").filter(has_text="Clear and short")).to_contain_text("17")
    expect(page.get_by_role("list", name="Left out")).to_contain_text("uma")
    assert axe_violations(page) == []
    for width in (360, 1280):
        page.set_viewport_size({"width": width, "height": 800})
        assert page.evaluate("document.documentElement.scrollWidth") <= width
        screenshot(page, f"import-preview-{width}")
    page.get_by_role("button", name="Import 1 grade").click()
    expect(page.locator("tbody td:has(a[href*=students])", has_text="17.00")).to_be_visible()
