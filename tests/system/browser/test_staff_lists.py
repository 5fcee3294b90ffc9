"""The dashboard, the gradebook and the People page of a small course, on a small phone."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Locator, Page, expect

from tests.live_site import free_port
from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import TIMEOUT_MS, sign_in
from tests.system.browser.term.site_process import running_site

pytestmark = [pytest.mark.stack, pytest.mark.browser]

WIDTH, HEIGHT = 360, 640


@pytest.fixture
def page(browser: Browser, tmp_path: Path, runtime_image: object) -> Iterator[Page]:
    port = free_port()
    with (
        running_site(tmp_path, port, "small_course") as step,
        browser.new_context(base_url=f"http://127.0.0.1:{port}") as context,
    ):
        step("reach_third_release")
        step("add_report")
        context.set_default_timeout(TIMEOUT_MS)
        page = context.new_page()
        page.set_viewport_size({"width": WIDTH, "height": HEIGHT})
        sign_in(page, "ada")
        yield page


def is_on_first_screen(element: Locator) -> bool:
    """Test the element's last line, which the window's edge or a fixed bar would hide first."""
    return bool(
        element.first.evaluate(
            """one => {
                const { left, bottom } = one.getBoundingClientRect();
                return one.contains(document.elementFromPoint(left + 10, bottom - 2));
            }"""
        )
    )


def test_the_lists_start_on_the_first_screen_and_stay_short(page: Page) -> None:
    for url, subject in (
        ("/instructor/", "main .button-main"),
        ("/instructor/gradebook/", ".gradebook tbody th"),
        ("/instructor/people/", "tbody tr"),
    ):
        page.goto(url)
        assert is_on_first_screen(page.locator("main .button-main")), url
        assert is_on_first_screen(page.locator(subject)), url
        assert page.evaluate("document.documentElement.scrollWidth") <= WIDTH, url
        assert axe_violations(page) == [], url
    height = page.locator("tbody").evaluate("one => one.offsetHeight")
    assert height / page.locator("tbody tr").count() < 80


def test_a_student_moves_to_a_listed_team_or_a_new_one_but_never_both(page: Page) -> None:
    page.goto("/instructor/people/")
    page.get_by_role("link", name="Change the team of Ben Berg").click()
    selected, name = page.locator("#change-team :checked"), page.get_by_label("new team")
    name.fill("Solo")
    expect(selected).to_have_count(0)
    name.fill(" ")
    expect(selected).to_have_text("Alder")
    name.fill("Solo")
    page.get_by_role("option", name="Fir").click()
    expect(name).to_have_value("")
    name.fill("Solo")
    page.get_by_role("button", name="Save team").click()
    expect(page.get_by_role("row", name="Ben Berg")).to_contain_text("Solo")

    page.get_by_role("link", name="Ben Berg", exact=True).click()
    page.get_by_text("Change team", exact=True).click()
    name.fill("Duo")
    expect(selected.filter(has_text="Solo")).to_have_count(0)
