"""Browser tests for parts of the Play page that load on demand, and for tasks that fail early."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, Route, expect

from tests.system.browser.test_play import AGENT, expect_status, press, visit, write

pytestmark = [pytest.mark.stack, pytest.mark.browser]


@pytest.mark.parametrize(
    ("button", "outcome"),
    [
        ("Run", ".viewer canvas"),
        ("Submit", "#hand-in-dialog"),
        ("Compare", "#compare-dialog"),
        ("Changes", ".play-diff"),
    ],
)
def test_an_action_that_failed_offline_can_be_retried(fresh_page: Page, button: str, outcome: str):
    page = fresh_page
    page.goto("/play/")
    expect(page.locator("#start")).to_be_enabled()
    page.route("**/static/**/*.js", lambda route: route.abort())
    write(page, AGENT.format("pass"))
    press(page, button)
    expect_status(page, "Cannot reach the site")
    page.unroute_all()
    press(page, button)
    expect(page.locator(outcome)).to_be_visible()


def test_a_match_starts_without_waiting_for_the_viewer(fresh_page: Page):
    page = fresh_page
    held: list[Route] = []
    page.route("**/viewer/player.js", lambda route: held.append(route))
    write(visit(page), AGENT.format("print('early')"))
    press(page, "Run")
    expect(page.locator("#status")).to_have_text("Playing…")
    expect(page.locator("#bar")).to_have_attribute("value", "1")
    expect(page.locator(".viewer")).to_have_count(0)
    page.route("**/viewer/player.js", lambda route: route.continue_())
    held[0].continue_()
    expect_status(page, "against")
    expect(page.locator("#console")).to_contain_text("early")


def test_a_syntax_error_is_shown_before_a_comparison_starts(fresh_page: Page):
    page = visit(fresh_page)
    write(page, AGENT.format("pass pass"))
    press(page, "Compare")
    page.locator("select[name=old]").select_option(label="Starter")
    press(page, "Start comparison")
    expect(page.locator(".play-error")).to_contain_text("SyntaxError")
    expect(page.locator(".play-faulty")).to_contain_text("pass pass")
    expect(page.locator("#comparison")).to_be_hidden()
