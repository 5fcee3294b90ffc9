"""Browser test for emailing teams from the instructor's dashboard."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import expect

from tests.live_site import Site
from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import OpenPage

pytestmark = [pytest.mark.stack, pytest.mark.browser]


def test_emailing_the_teams_without_a_submission_takes_three_clicks(
    site: Site, open_page: OpenPage
) -> None:
    """The check rejected the only submission of one team on the site."""
    page = open_page("ada")
    page.goto("/instructor/")
    page.get_by_role("link", name="No submission").click()
    expect(page.get_by_role("row", name="Night Owls")).to_have_count(0)
    page.get_by_role("link", name="Email these teams").click()
    recipients = page.get_by_role("list", name="Recipients")
    expect(recipients).to_contain_text("@uni.example")
    addresses = re.findall(r"\w+@uni\.example", recipients.inner_text())
    assert "bob@uni.example" not in addresses
    assert axe_violations(page) == []
    page.locator("main form button").click()
    sent = "SELECT COUNT(*) FROM notices_staffmessagemail WHERE state = 'done'"
    site.wait_for(lambda: site.value(sent) == len(addresses), "the emails are sent")
