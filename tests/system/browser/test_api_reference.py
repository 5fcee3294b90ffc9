"""Browser test for the interactive API reference."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import expect

from tests.live_site import Site
from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import OpenPage, screenshot
from tests.system.browser.test_pages import OVERFLOW

pytestmark = [pytest.mark.stack, pytest.mark.browser]

CREATE_TOKEN = """
from tests.tournament.web.api.clients import token_for
from tournament.domain.accounts.models import User
print(token_for(User.objects.get(username="bob"), "read"))
"""
STORED = "() => JSON.stringify([localStorage, sessionStorage, document.cookie, location.href])"


def test_a_user_enters_a_token_and_sends_a_request(open_page: OpenPage, site: Site):
    token = site.run("manage.py", "shell", "-v", "0", "-c", CREATE_TOKEN).strip()
    page = open_page()
    page.goto("/api/")
    field = page.get_by_label("Personal access token")
    field.fill(f" {token} ")
    field.press("Enter")
    expect(page.locator("#api-token-status")).to_contain_text("bob")

    my_team = page.locator("[id$=-get_my_team]")
    my_team.get_by_role("button").click()
    my_team.get_by_label("course", exact=True).fill("first")
    my_team.get_by_role("button", name="Execute").click()
    expect(my_team.locator(".live-responses-table")).to_contain_text("Night Owls")
    assert token not in page.inner_text("main") + page.evaluate(STORED)

    my_team.get_by_role("tab", name="Schema").first.click()
    expect(my_team.locator(".api-schema")).to_contain_text("active_submission")
    for name in ("create_submission", "create_tournament", "get_match_logs"):  # other controls
        page.locator(f"[id$=-{name}]").get_by_role("button").click()
        expect(page.locator(f"[id$=-{name}] .execute")).to_be_visible()
    upload = page.locator("[id$=-create_submission]")
    expect(upload.get_by_label("main", exact=True)).to_be_empty()
    expect(page.locator("[id$=-create_tournament] textarea")).to_have_value(re.compile("name"))
    for width, scheme in ((1280, "light"), (360, "dark")):
        page.set_viewport_size({"width": width, "height": 800})
        page.emulate_media(color_scheme=scheme)  # type: ignore[arg-type]
        screenshot(page, f"api-reference-{width}-{scheme}")
        content_width, viewport_width = page.evaluate(OVERFLOW)
        assert content_width <= viewport_width
        assert axe_violations(page) == []

    page.reload()
    expect(my_team).to_be_visible()
    expect(field).to_be_empty()
