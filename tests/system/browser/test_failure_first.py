"""A student's way from a late crash to a level."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from pacman_engine.teams.upload.archive import find_team
from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import screenshot
from tests.system.browser.test_end_to_end import BACKGROUND_TIMEOUT_MS, archive, sign_up, upload
from tests.tournament.pipeline.submissions.test_trials import CRASHES_LATE

pytestmark = [pytest.mark.stack, pytest.mark.browser]
# The shared site has trial matches turned off, because they would slow down every other test.
QUEUE_TRIAL = """
from tournament.domain.agents.models import Agent
from tournament.pipeline.submissions import trials
trials.queue(agent=Agent.objects.filter(team__name="Climbers").latest("version"))
"""


def submit_and_wait(page, site, path):
    upload(page, path)
    page.wait_for_url("**/agents/*/")
    expect(page.locator("#report:not([data-live])")).to_be_visible(timeout=BACKGROUND_TIMEOUT_MS)
    site.run("manage.py", "shell", "--command", QUEUE_TRIAL)
    page.reload()
    wait_for_trial(page)


def wait_for_trial(page):
    """The timeout applies to each match, because a level takes many minutes on a busy machine."""
    finished, matches = page.locator("#report:not([data-live])"), page.locator(".ladder-matches a")
    while not finished.is_visible():
        progress = finished.or_(matches.nth(matches.count())).first
        expect(progress).to_be_visible(timeout=BACKGROUND_TIMEOUT_MS)


def test_a_crash_needs_no_scrolling_and_the_fix_gets_a_level(open_page, site, tmp_path):
    page = open_page()
    page.set_viewport_size({"width": 1280, "height": 800})
    sign_up(page, "climber")
    page.get_by_label("Team name").fill("Climbers")
    page.get_by_role("button", name="Create team").click()
    expect(page.get_by_role("heading", name="Climbers")).to_be_visible()

    submit_and_wait(page, site, archive(tmp_path, "late.zip", {"myTeam.py": CRASHES_LATE}))
    debug = page.get_by_role("link", name="Debug", exact=True)
    for url in (page.url, "/my-team/"):
        page.goto(url)
        for part in (page.get_by_text("KeyError: 60"), page.get_by_text("line 12").first, debug):
            expect(part).to_be_in_viewport(ratio=1)
        expect(page.locator(".failure-variables")).to_contain_text("self.moves = 60")
        assert axe_violations(page) == []
    screenshot(page, "crash-card")
    debug.click()
    expect(page.locator(".play-variables")).to_contain_text("self.moves = 60")
    expect(page.locator(".play-failure")).to_contain_text("KeyError: 60")
    expect(page.get_by_role("button", name="Debug", exact=True)).to_be_in_viewport(ratio=1)

    page.set_viewport_size({"width": 360, "height": 800})
    page.emulate_media(color_scheme="dark")
    submit_and_wait(page, site, archive(tmp_path, "good.zip", find_team("baseline").files))
    beaten = page.locator(".ladder .is-beaten").count()
    assert beaten > 0
    for url in (page.url, "/my-team/", "/my-team/submissions/"):
        page.goto(url)
        expect(page.get_by_text(f"v2 beats {beaten} of 8")).to_be_in_viewport()
        expect(debug).to_have_count(0)
        assert page.evaluate("document.documentElement.scrollWidth") <= 360
        assert axe_violations(page) == []
    page.goto("/my-team/")
    screenshot(page, "level-phone")
    page.set_viewport_size({"width": 1280, "height": 800})
    page.emulate_media(color_scheme="light")
    page.reload()
    assert axe_violations(page) == []
    screenshot(page, "level")
    ticked = page.locator(".ladder .is-beaten").count()
    page.locator(".ladder .is-next .ladder-matches a:not(.result-won)").first.click()
    expect(page.locator(".viewer-figures")).to_be_visible()
    page.goto("/play/")
    expect(page.get_by_role("radio", name="Beaten")).to_have_count(ticked)
