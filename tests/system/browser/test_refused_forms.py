"""Forms that are refused in a browser, because their page is out of date."""

import pytest
from playwright.sync_api import Page, expect

from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import screenshot, sign_in

pytestmark = [pytest.mark.stack, pytest.mark.browser]


def test_an_expired_import_can_be_sent_again(fresh_page: Page) -> None:
    page = fresh_page
    sign_in(page, "ada")
    page.goto("/instructor/people/import/")
    page.locator("textarea").fill("name,email\nZoe Park,zoe@uni.example")
    page.get_by_role("button", name="Continue").click()
    importing = page.locator("button[name=import]").first
    expect(importing).to_be_visible()
    page.context.clear_cookies(name="csrftoken")
    importing.click()
    expect(page.get_by_role("button", name="Send it again")).to_be_visible()
    screenshot(page, "expired-form")
    assert axe_violations(page) == []


def test_a_form_shows_what_another_tab_has_saved(fresh_page: Page) -> None:
    page, other = fresh_page, fresh_page.context.new_page()
    sign_in(page, "ada")
    for tab in (page, other):
        tab.goto("/instructor/course/")
    for tab, value in ((other, "9"), (page, "6")):
        tab.get_by_label("Maximum team size").fill(value)
        tab.get_by_label("Maximum team size").press("Enter")
        expect(tab.locator(".toasts .toast")).to_be_visible()
    expect(page.get_by_text("Currently saved: 9")).to_be_visible()
    screenshot(page, "changed-form")
    assert axe_violations(page) == []
    page.get_by_label("Maximum team size").press("Enter")
    expect(page.get_by_text("Course settings saved")).to_be_visible()
