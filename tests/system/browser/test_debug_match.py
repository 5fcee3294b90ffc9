"""Browser tests for debugging a recorded match in the editor."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import Browser, expect

from pacman_engine.teams.upload.archive import TeamArchive
from tests.live_site import Site
from tests.system.browser.accessibility import axe_violations
from tests.system.browser.conftest import TIMEOUT_MS, screenshot, sign_in
from tests.system.browser.test_play import expect_failure_in_view, expect_status, press, write

pytestmark = [pytest.mark.stack, pytest.mark.browser]
AGENT = """\
import random
from captureAgents import CaptureAgent
def createTeam(first, second, isRed):
    return [Mine(first), Mine(second)]
class Mine(CaptureAgent):
    turns = 0
    def chooseAction(self, state):
        self.turns += 1
        if self.turns == 150:
            {}
        return random.choice(state.getLegalActions(self.index))
"""
PADDING = "\n" * 200  # puts the error far below the first screen of the editor
CRASH = PADDING + AGENT.format("raise KeyError(sum(state.getAgentDistances()), random.random())")
PRIVATE = AGENT.format("pass  # a private idea")


def test_two_clicks_from_a_notification_reproduce_the_crash(browser: Browser, tmp_path):
    with Site(tmp_path / "site") as site, browser.new_context(base_url=site.url) as context:
        for name, source in (("mine", CRASH), ("theirs", PRIVATE)):
            TeamArchive({"myTeam.py": source.encode()}, "myTeam.py").extract(tmp_path / name)
        site.run("-m", "tests.seed_site", "people")
        teams = ("bob", "Owls", str(tmp_path / "mine"), "eve", "Birds", str(tmp_path / "theirs"))
        site.run("-m", "tests.seed_site", "teams", *teams)
        ready = "SELECT COUNT(*) FROM agents_agent WHERE state = 'ready'"
        site.wait_for(lambda: site.value(ready) == 2, "the agents are checked")
        site.run("-m", "tests.seed_site", "start", "Cup", "800")
        told = "SELECT COUNT(*) FROM notices_notice WHERE key LIKE 'place-%'"
        site.wait_for(lambda: site.value(told) == 2, "the teams are notified")
        context.set_default_timeout(TIMEOUT_MS)
        page, loaded = context.new_page(), []
        sign_in(page, "bob")
        page.on("response", lambda response: loaded.append(response.url))
        page.goto("/my-team/notices/")

        page.get_by_role("link", name="Debug").first.click()
        error = page.locator(".play-error")
        expect(error).to_contain_text("KeyError")
        expect(page.locator(".play-faulty")).to_contain_text("raise KeyError")
        expect_failure_in_view(page)
        recorded = error.text_content()
        expect(page.locator("#debug")).to_contain_text(re.compile("Owls.*Birds|Birds.*Owls"))
        assert axe_violations(page) == []
        screenshot(page, "play-debug")
        press(page, "Run")
        expect(page.locator(".play-failure p").first).to_contain_text("still fails")
        expect_failure_in_view(page)
        screenshot(page, "play-debug-repeated")
        expect(error).to_have_text(recorded)
        (opponent,) = site.rows("SELECT id, sha256 FROM agents_agent WHERE filename LIKE 'theirs%'")
        assert not [url for url in loaded if opponent[1] in url or f"/agents/{opponent[0]}/" in url]

        write(page, AGENT.format("pass pass"))
        press(page, "Run")
        expect(error).to_contain_text("SyntaxError")
        expect(page.locator(".play-faulty")).to_contain_text("pass pass")
        expect(page.locator("#status")).not_to_contain_text(re.compile("recorded|forfeit"))

        card = page.locator(".play-result")
        write(page, AGENT.format("pass").replace("random.choice", "min"))
        press(page, "Run")
        expect(card).to_contain_text("may still be there")

        write(page, AGENT.format("pass"))
        press(page, "Run")
        expect(card).to_contain_text("error is gone")
        expect(page.locator(".viewer-divergence.viewer-reached")).to_contain_text("baseline took")
        expect(page.locator(".viewer-mark-parting")).to_have_count(1)
        screenshot(page, "play-debug-fixed")
        page.get_by_role("slider", name="Move").press("End")
        expect(page.locator("#match")).not_to_contain_text(re.compile(r"Birds|\b(won|wins|lost)\b"))
        page.reload()
        expect_status(page, "This is the recorded match")
        expect(page.locator(".cm-content")).to_contain_text("self.turns == 150")
        expect(page.locator(".cm-content")).not_to_contain_text("KeyError")
