"""Tests that two volunteers' browser tabs and a real BOINC client compute a tournament together."""

from __future__ import annotations

from contextlib import ExitStack
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from pymw_bridge.boinc.states import Outcome, ValidateState
from tests.pymw_bridge.boinc.real_client import RealClient
from tests.system.browser.conftest import TIMEOUT_MS, screenshot, sign_in
from tests.system.volunteers.client_helpers import attach
from tests.system.volunteers.conftest import run_site as run_site

pytestmark = [pytest.mark.stack, pytest.mark.browser, pytest.mark.long]
RESULTS = """SELECT username, outcome, validate_state FROM volunteers_result
    JOIN accounts_user ON accounts_user.id = user_id ORDER BY username"""
WAKE_LOCKS = """window.held = 0;
    navigator.wakeLock.request = async () => { held++; return { release: () => held-- }; };"""
SIMULATE_CLOSE = """() => {
    const [real, sent] = [fetch, []];
    window.fetch = (path, options) => { sent.push(options.keepalive); return real(path, options); };
    dispatchEvent(new Event("pagehide"));
    return [...sent];
}"""
"""Script that simulates closing the tab. It returns the `keepalive` flag of each request sent."""


def test_two_tabs_and_a_client_agree_on_a_job_that_other_tabs_abandoned(
    run_site, browser: Browser, tmp_path: Path
):
    site = run_site(VOLUNTEER_QUORUM="3")
    ada = site.people()
    site.enter(("bob", "Night Owls", "greedy"), ("eve", "Early Birds", "wanderer"))
    keys = {name: site.volunteer(ada, name)[0] for name in ("tabea", "tom", "vera")}
    site.start_tournament(60, "volunteers")

    def tab(user: str, blocked: str) -> Page:
        """Open a tab that starts computing, with requests to the given URL pattern blocked."""
        page = stack.enter_context(browser.new_context(base_url=site.url)).new_page()
        page.set_default_timeout(TIMEOUT_MS)
        sign_in(page, user)
        page.add_init_script(WAKE_LOCKS)
        page.route(blocked, lambda route: route.abort())
        page.goto("/volunteer/")
        with page.expect_request(blocked):
            page.get_by_role("button", name="Start computing").click()
        return page

    with ExitStack() as stack:
        client = stack.enter_context(RealClient(tmp_path / "client"))
        attach(client, site.project, keys["vera"], site.image())
        leaver = tab("ada", "**/boinc/download/**")
        assert leaver.evaluate("held") == 0
        leaver.get_by_label("Keep the screen awake").check()
        assert leaver.evaluate("held") == 1
        with leaver.expect_response(lambda told: "<result>" in (told.request.post_data or "")):
            leaver.get_by_role("button", name="Stop computing").click()
        expect(leaver.locator("#tab-status")).to_have_text("Stopped.")
        assert leaver.evaluate("held") == 0
        site.volunteer(ada, "lea")
        assert tab("lea", "**/boinc/download/**").evaluate(SIMULATE_CLOSE) == [True]
        tabs = []
        for user, held in (("tabea", "**/boinc/scheduler"), ("tom", "**/file_upload_handler/**")):
            tabs.append(tab(user, held))
            tabs[-1].unroute_all()
        for page in tabs:
            expect(page.locator("#tab-jobs")).to_have_text("1")
        site.wait_for(site.is_finished, "the tournament is finished")
        screenshot(tabs[0], "volunteer-tab")
    stopped, left, *agreeing = site.rows(RESULTS)
    assert stopped[1] == left[1] == Outcome.CLIENT_ERROR
    assert agreeing == [(name, Outcome.SUCCESS, ValidateState.VALID) for name in keys]
    assert site.value("SELECT SUM(errors) FROM volunteers_host") == 0
