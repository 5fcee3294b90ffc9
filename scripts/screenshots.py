"""Refresh the README's screenshots in docs/images/. Run it with `make screenshots`.

The script plays the demo tournament on a temporary site and opens its pages in headless Chromium.
The season table needs weeks of results, so it comes from the browser tests' simulated term.
"""

from __future__ import annotations

import shutil
import tempfile
from pathlib import Path

from playwright.sync_api import Browser, Page, sync_playwright

from pacman_engine.runtime import images_folder
from tests.live_site import ROOT, Site, free_port
from tests.system.browser.term.instructor import Instructor
from tests.system.browser.term.site_process import running_site

OUTPUT = ROOT / "docs" / "images"
TIMEOUT_MS = 120_000
GIF_MS = 4000  # until the GIFs show the middle of their matches
# Prints the session keys of the student whose team crashes and of the instructor.
SIGN_IN = """
from django.test import Client
from tournament.domain.agents.models import Membership
from tournament.processes.demo.people import instructor
for user in (Membership.objects.get(team__name="Crasher").user, instructor()):
    client = Client()
    client.force_login(user)
    print(client.session.session_key)
"""
UNFINISHED_TRIALS = """
SELECT COUNT(*) FROM agents_trial trial
JOIN agents_agent agent ON agent.id = trial.agent_id
JOIN agents_team team ON team.id = agent.team_id
WHERE team.name = 'Crasher' AND trial.state != 'done'
"""


def main() -> None:
    """Play the demo, then save each screenshot."""
    with tempfile.TemporaryDirectory() as folder:
        site = Site(Path(folder), IMAGES_DIR=str(images_folder()), DEBUG="1")
        print("Playing the demo tournament. This takes a few minutes.", flush=True)
        site.run("manage.py", "demo", "--no-serve")
        *_, student, teacher = site.run("manage.py", "shell", "--command", SIGN_IN).split()
        chromium = shutil.which("chromium-headless-shell") or shutil.which("chromium")
        with site, sync_playwright() as playwright:
            site.wait_for(lambda: site.value("SELECT COUNT(*) FROM ratings_teamrating"), "ratings")
            site.wait_for(lambda: not site.value(UNFINISHED_TRIALS), "the student's level")
            with playwright.chromium.launch(executable_path=chromium) as browser:
                page = browser.new_page(base_url=site.url, viewport={"width": 1280, "height": 800})
                page.set_default_timeout(TIMEOUT_MS)
                page.context.add_cookies([{"name": "sessionid", "value": student, "url": site.url}])
                capture_pages(page, "demo-cup")
                page.context.add_cookies([{"name": "sessionid", "value": teacher, "url": site.url}])
                capture_final(page)
                capture_season(browser)


def capture_pages(page: Page, tournament: str) -> None:
    """Save the pages that the README shows."""
    for name, url in {
        "my-team": "/my-team/",
        "statistics": f"/tournaments/{tournament}/statistics/",
        "team-map": "/teams/baseline/#map",
        "leaderboard": "/leaderboard/",
    }.items():
        page.goto(url)
        save(page, name)
    page.goto(f"/tournaments/{tournament}/")
    while page.locator("#highlights .empty").count():  # The GIFs are being rendered.
        page.wait_for_timeout(1000)
        page.reload()
    page.wait_for_timeout(GIF_MS)
    save(page, "highlights")
    page.context.clear_cookies()  # the starter wins its first match
    page.goto("/play/")
    page.get_by_role("button", name="Run").first.click()
    page.get_by_role("button", name="Skip to result").click()
    page.locator(".play-result").wait_for()
    save(page, "play")


def capture_final(page: Page) -> None:
    """Save the projector view's bracket just before the final."""
    page.set_viewport_size({"width": 1280, "height": 720})
    page.goto("/tournaments/demo-cup-final/projector/")
    page.get_by_role("button", name="Start").click()
    while not page.locator(".slide-bracket section:last-child > ol .is-next").count():
        page.keyboard.press("PageDown")
    save(page, "final")


def capture_season(browser: Browser) -> None:
    port = free_port()
    with tempfile.TemporaryDirectory() as folder, running_site(Path(folder), port) as step:
        step("add_instructor")
        step("play_half_a_season")
        url = f"http://127.0.0.1:{port}"
        with browser.new_page(base_url=url, viewport={"width": 1280, "height": 830}) as page:
            Instructor(page).sign_in()
            page.goto("/series/1/")
            save(page, "season")


def save(page: Page, name: str) -> None:
    """Save the visible part of the page."""
    path = OUTPUT / f"{name}.png"
    page.screenshot(path=path, animations="disabled")
    print(f"Saved {path.relative_to(ROOT)}")


if __name__ == "__main__":
    main()
