"""Browser tests for joining a team through its link."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from tests.seed_site import PASSWORD
from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import OpenPage
from tests.system.browser.test_play import press, visit

pytestmark = [pytest.mark.stack, pytest.mark.browser]


def fill_sign_up(page: Page, name: str) -> None:
    page.get_by_label("Username", exact=True).fill(name)
    page.get_by_label("Email address").fill(f"{name}@uni.example")
    page.get_by_label("Password").fill(PASSWORD)


def test_teammates_join_through_the_link_and_through_the_submit_dialog(open_page: OpenPage):
    page = open_page(width=360, scheme="dark")
    page.goto("/accounts/sign-up/")
    fill_sign_up(page, "founder")
    press(page, "Sign up")
    page.get_by_label("Team name").fill("Joiners")
    assert axe_violations(page) == []
    press(page, "Create team")
    page.get_by_role("link", name="Members", exact=True).click()
    link = page.locator("#join-link").input_value()
    assert axe_violations(page) == []

    page.context.clear_cookies()
    page.goto(link)
    assert axe_violations(page) == []
    fill_sign_up(page, "second")
    page.keyboard.press("Enter")
    page.wait_for_url("**/my-team/")
    expect(page.get_by_role("heading", level=1)).to_have_text("Joiners")

    page.context.clear_cookies()
    press(visit(page), "Submit")
    fill_sign_up(page, "third")
    press(page, "Sign up")
    dialog = page.get_by_role("dialog")
    dialog.get_by_label("Join link").fill(link)
    press(page, "Open link")
    press(page, "Join team")
    expect(dialog.get_by_label("I agree")).to_be_visible()
    expect(dialog).to_contain_text("Joiners")
