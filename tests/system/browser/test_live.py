"""Browser tests for the live updates of a running tournament's pages.

The tests share one running tournament, and each stores only a few results.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from types import SimpleNamespace

import pytest
from playwright.sync_api import Browser, Page, expect

from benchmarks.load.live_tournament import PAGE, controlled
from benchmarks.load.site import MeasuredSite
from tests.migrated_db import copy_migrated_db
from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import TIMEOUT_MS, screenshot

pytestmark = [pytest.mark.stack, pytest.mark.browser, pytest.mark.xdist_group("live")]

TEAMS = 12
FEED = re.compile("/live/feed/")
OBSERVE = """
window.polls = [];
const realFetch = window.fetch;
window.fetch = (url, options) => {
    polls.push({ url, at: Date.now() });
    return window.isOffline ? Promise.reject(new TypeError()) : realFetch(url, options);
};
window.setHidden = (value) => {
    Object.defineProperty(document, "hidden", { value, configurable: true });
    document.dispatchEvent(new Event("visibilitychange"));
};
"""


@pytest.fixture(scope="module")
def live(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SimpleNamespace]:
    folder = tmp_path_factory.mktemp("live")
    copy_migrated_db(folder / "var")
    with MeasuredSite(folder) as site, controlled(site) as call:
        sessions = call("create", TEAMS, TEAMS)
        site.serve()
        yield SimpleNamespace(url=site.environment["SITE_URL"], call=call, session=sessions[0])


@pytest.fixture
def page(browser: Browser, live: SimpleNamespace) -> Iterator[Page]:
    errors: list[object] = []
    with browser.new_context(base_url=live.url) as context:
        context.set_default_timeout(TIMEOUT_MS)
        context.add_init_script(OBSERVE)
        context.add_cookies([{"name": "sessionid", "value": live.session, "url": live.url}])
        page = context.new_page()
        page.on("pageerror", lambda error: errors.append(error))
        yield page
    assert errors == []


def store_and_await(page: Page, live: SimpleNamespace, results: int) -> None:
    done = live.call("store_results", results)
    expect(page.locator(".counts strong").first).to_have_text(str(done))


def test_cells_change_in_place(page, live):
    page.set_viewport_size({"width": 360, "height": 640})
    page.goto(f"{PAGE}cross-table/")
    cell, frame = page.locator("a.cell-waiting").last, page.locator(".table-frame")
    cell.focus()
    page.evaluate("window.focused = document.activeElement")
    position = "frame => [frame.scrollLeft, frame.scrollTop, window.scrollY]"
    before, waiting = frame.evaluate(position), page.locator(".cell-waiting").count()
    store_and_await(page, live, 8)
    assert page.locator(".cell-waiting").count() == waiting - 16
    assert page.evaluate("document.activeElement === focused")
    assert frame.evaluate(position) == before
    expect(page.locator(".is-own")).to_have_text([re.compile("Team 000")] * 2)
    expect(page.locator("#live-words")).to_be_empty()
    assert all(FEED.search(poll["url"]) for poll in page.evaluate("polls"))
    cells = "cells => cells.map((cell) => cell.textContent + cell.firstChild.ariaLabel)"
    updated = page.locator("tbody > tr > *").evaluate_all(cells)
    screenshot(page, "live-cross-table")
    page.reload()
    assert page.locator("tbody > tr > *").evaluate_all(cells) == updated


def test_standings_keep_their_order_focus_and_highlight(page, live):
    page.goto(PAGE)
    page.get_by_role("button", name="Team", exact=True).click()
    link = page.locator("tbody").get_by_role("link", name="Team 005")
    link.focus()
    before = page.locator("tbody").inner_text()
    store_and_await(page, live, 8)
    assert page.locator("tbody").inner_text() != before
    expect(page.locator("tbody a")).to_have_text([f"Team {n:03}" for n in range(TEAMS)])
    expect(link).to_be_focused()
    expect(page.locator("tr.is-own")).to_contain_text("Team 000")
    screenshot(page, "live-standings")
    assert axe_violations(page) == []


def test_a_hidden_tab_does_not_poll_and_resumes_at_once(page):
    page.clock.install()
    page.goto(PAGE)
    page.wait_for_function("() => polls.length > 0")
    page.evaluate("setHidden(true); polls.length = 0")
    page.clock.run_for(120_000)
    page.clock.pause_at(page.evaluate("Date.now()") / 1000 + 3600)
    assert page.evaluate("polls.length") == 0
    with page.expect_request(FEED):
        page.evaluate("setHidden(false)")


def test_polling_backs_off_after_errors(page):
    page.clock.install()
    page.add_init_script("window.isOffline = true")
    page.goto(PAGE)
    page.wait_for_function("() => polls.length > 0")
    page.clock.run_for(200_000)
    times = [poll["at"] for poll in page.evaluate("polls")]
    assert 5 <= len(times) <= 15


def test_a_page_says_when_it_loses_access(page, live):
    page.context.clear_cookies()
    page.goto(PAGE)
    live.call("set_private", True)
    try:
        expect(page.locator("#progress .note")).to_be_visible()
        expect(page.locator("#live-words")).not_to_be_empty()
        screenshot(page, "live-stopped")
    finally:
        live.call("set_private", False)


def test_the_end_shows_the_winner_and_stops_polling(page, live, request):
    request.addfinalizer(lambda: live.call("start_another"))
    page.clock.install()
    page.goto(PAGE)
    live.call("store_results", TEAMS * TEAMS)
    expect(page.locator(".podium.is-decided")).to_be_visible()
    expect(page.locator("#live-words")).to_contain_text("Tonight")
    expect(page.locator("[data-live]")).to_have_count(0)
    expect(page.locator("tr.is-own")).to_contain_text("Team 000")
    page.evaluate("polls.length = 0")
    page.clock.run_for(60_000)
    assert page.evaluate("polls") == []
    screenshot(page, "live-ended")
