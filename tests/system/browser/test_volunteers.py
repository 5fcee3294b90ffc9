"""Browser tests for a new volunteer: creating an account key, being approved, revoking the key."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import expect

from tests.system.browser.conftest import OpenPage, screenshot

pytestmark = [pytest.mark.stack, pytest.mark.browser]


def test_a_volunteer_creates_a_key_is_approved_and_revokes_the_key(open_page: OpenPage):
    kim = open_page("kim", width=360)
    kim.goto("/volunteer/")
    expect(kim.locator("#not-admitted")).to_be_visible()
    kim.get_by_label("Computer name").fill("Old laptop")
    kim.get_by_role("button", name="Create key").click()
    expect(kim.get_by_role("heading", name="Attach Old laptop")).to_be_visible()
    key = kim.get_by_label("Account key for this computer").input_value()
    assert re.fullmatch("[0-9a-f]{40}", key)
    command = kim.locator("#debian-attach").input_value()
    attach = rf"sudo boinccmd --project_attach http://127\.0\.0\.1:\d+/ {key}"
    assert re.fullmatch(attach, command)
    kim.get_by_role("heading", name="Fedora").click()
    expect(kim.locator("#fedora-attach")).to_be_visible()
    screenshot(kim, "story-volunteer-key")

    ada = open_page("ada")
    ada.goto("/instructor/volunteers/?show=waiting")
    ada.get_by_role("button", name="Approve kim").click()
    expect(ada.get_by_text("Approved kim.")).to_be_visible()
    expect(kim.locator("#not-admitted")).to_contain_text("students' computers")
    ada.locator("#allow-students > summary").click()
    ada.get_by_role("dialog").get_by_role("button", name="Allow students").click()

    expect(kim.locator("#not-admitted")).to_have_count(0)  # without a reload
    kim.goto("/volunteer/")
    expect(kim.locator("#not-admitted")).to_have_count(0)
    kim.locator("#devices .confirm > summary").click()
    expect(kim.get_by_role("dialog")).to_contain_text("stop receiving work")
    kim.get_by_role("dialog").get_by_role("button", name="Revoke").click()
    expect(kim.get_by_text("Revoked the account key “Old laptop”.")).to_be_visible()
    expect(kim.get_by_role("heading", name="Attach a computer")).to_be_visible()


def test_the_volunteers_page_works_without_scripts(open_page: OpenPage):
    page = open_page("bob", scripts=False)
    page.goto("/volunteer/")
    page.get_by_label("Computer name").fill("Tower")
    page.get_by_role("button", name="Create key").click()
    expect(page.get_by_role("heading", name="Attach Tower")).to_be_visible()
    page.locator("#devices .confirm > summary").click()
    page.get_by_role("button", name="Revoke").click()
    expect(page.get_by_text("Revoked the account key “Tower”.")).to_be_visible()
