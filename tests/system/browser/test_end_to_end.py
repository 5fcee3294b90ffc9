"""An end-to-end browser test, from a student's sign-up through a tournament to the leaderboard."""

from __future__ import annotations

import io
import re
import zipfile
from pathlib import Path

import pytest
from PIL import Image, ImageChops
from playwright.sync_api import Page, expect

from pacman_engine.teams.upload.archive import find_team
from tests.seed_site import PASSWORD
from tests.system.browser.conftest import OpenPage, screenshot

pytestmark = [pytest.mark.stack, pytest.mark.browser]

BACKGROUND_TIMEOUT_MS = 300_000
"""Timeout in milliseconds for background work."""
CRASHES = b"""
from captureAgents import CaptureAgent

def createTeam(first, second, isRed):
    return [Clumsy(first), Clumsy(second)]

class Clumsy(CaptureAgent):
    def chooseAction(self, gameState):
        print("about to fall")
        return {}["no such key"]
"""


def archive(folder: Path, name: str, files: dict[str, bytes]) -> Path:
    path = folder / name
    with zipfile.ZipFile(path, "w") as packed:
        for member, content in files.items():
            packed.writestr(member, content)
    return path


def sign_up(page: Page, name: str) -> None:
    page.goto("/accounts/sign-up/")
    page.get_by_label("Username").fill(name)
    page.get_by_label("Email address").fill(f"{name}@uni.example")
    page.get_by_label("Password").fill(PASSWORD)
    page.locator("main").get_by_role("button", name="Sign up").click()
    page.wait_for_url("**/my-team/")


def upload(page: Page, path: Path) -> None:
    page.goto("/my-team/")
    page.locator("input[type=file]").set_input_files(path)
    page.get_by_label("I agree").check()
    page.get_by_role("button", name="Submit", exact=True).click()


@pytest.mark.journey
def test_a_student_signs_up_submits_and_appears_on_the_leaderboard(
    open_page: OpenPage, tmp_path: Path
):
    student = open_page()
    sign_up(student, "zoe")
    student.get_by_label("Team name").fill("Moon Rats")
    student.get_by_role("button", name="Create team").click()
    expect(student.get_by_role("heading", name="Moon Rats")).to_be_visible()

    escape = archive(tmp_path, "escape.zip", {"../myTeam.py": CRASHES})
    upload(student, escape)
    expect(student.get_by_text("../myTeam.py")).to_be_visible()
    screenshot(student, "story-refused-upload")

    upload(student, archive(tmp_path, "clumsy.zip", {"myTeam.py": CRASHES}))
    student.wait_for_url("**/agents/*/")
    expect(student.get_by_text("Rejected").first).to_be_visible(timeout=BACKGROUND_TIMEOUT_MS)
    expect(student.get_by_text("KeyError").first).to_be_visible()
    expect(student.get_by_text('return {}["no such key"]').first).to_be_visible()
    screenshot(student, "story-rejected-report")

    good = tmp_path / "good.zip"
    good.write_bytes(find_team("greedy").to_zip())
    upload(student, good)
    student.wait_for_url("**/agents/*/")
    expect(student.locator("#report [data-active]")).to_be_visible(timeout=BACKGROUND_TIMEOUT_MS)
    student.locator("#check-match > summary").click()
    gif = student.locator(".film img").first
    gif.scroll_into_view_if_needed()
    assert_gif_animates(student, gif)
    screenshot(student, "story-ready-report")

    ada = open_page("ada")
    make_tournament(ada, "Moon cup")
    screenshot(ada, "story-plan")
    ada.locator("#start > summary").click()
    ada.get_by_role("dialog").get_by_role("button", name="Start tournament").click()
    expect(ada.locator("main")).to_contain_text("Finished", timeout=2 * BACKGROUND_TIMEOUT_MS)

    student.goto("/leaderboard/")
    expect(student.get_by_role("link", name="Moon Rats").first).to_be_visible()
    expect(student.locator("tr.is-own")).to_contain_text("Moon Rats")
    screenshot(student, "story-leaderboard")

    student.goto("/tournaments/moon-cup/cross-table/")
    student.locator("a.cell").first.click()
    student.wait_for_url("**/jobs/*/")
    gif = student.locator(".film img").first
    expect(gif).to_be_visible(timeout=BACKGROUND_TIMEOUT_MS)
    assert_gif_animates(student, gif)
    screenshot(student, "story-job")


def make_tournament(page: Page, name: str) -> None:
    page.goto("/tournaments/new/")
    page.get_by_label("Name").first.fill(name)
    page.get_by_role("button", name="Use another game").click()
    page.get_by_label("Moves per match").fill("120")
    layouts = page.locator("input[name=layouts]")
    for number in range(2):
        layouts.nth(number).check()
    page.get_by_role("button", name="Create tournament").click()
    page.wait_for_url(re.compile(r"/tournaments/moon-cup/$"))


def assert_gif_animates(page: Page, image) -> None:
    """Assert that the GIF has differing frames and that the browser animates it."""
    url = image.get_attribute("src")
    with Image.open(io.BytesIO(page.request.get(url).body())) as gif:
        assert gif.n_frames > 20
        first = gif.convert("RGB")
        gif.seek(gif.n_frames // 2)
        assert ImageChops.difference(first, gif.convert("RGB")).getbbox()
    page.wait_for_function(
        "image => image.complete && image.naturalWidth", arg=image.element_handle()
    )
    before = Image.open(io.BytesIO(image.screenshot())).convert("RGB")
    for _ in range(100):  # a screenshot takes longer than a frame of the GIF
        after = Image.open(io.BytesIO(image.screenshot())).convert("RGB")
        if after.size == before.size and ImageChops.difference(before, after).getbbox():
            return
    raise AssertionError(f"{url} stands still")
