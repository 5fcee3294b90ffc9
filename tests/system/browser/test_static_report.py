"""Browser tests for a static report that is opened from disk."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import pairwise
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.live_site import Site
from tests.system.browser.conftest import TIMEOUT_MS, screenshot
from tests.system.browser.test_pages import HAS_TYPEFACE, INSPECT_PAGE, OVERFLOW

pytestmark = [pytest.mark.stack, pytest.mark.browser, pytest.mark.xdist_group("pages")]


@pytest.fixture(scope="module")
def folder(site: Site, tmp_path_factory: pytest.TempPathFactory) -> Path:
    root = tmp_path_factory.mktemp("static report")
    folders = ["--out", str(root / "out"), "--private", str(root / "private")]
    site.run("manage.py", "export_report", "warm-up-cup", *folders)
    return root


@pytest.fixture
def page(browser: Browser, folder: Path) -> Iterator[Page]:
    """Yield a page on which any console error or request outside the folder fails the test."""
    errors: list[object] = []
    requested: list[str] = []
    with browser.new_context() as context:
        context.set_default_timeout(TIMEOUT_MS)
        tab = context.new_page()
        tab.on("pageerror", lambda error: errors.append(error))
        tab.on("console", lambda line: errors.append(line.text))
        tab.on("request", lambda request: requested.append(request.url))
        yield tab
    assert errors == []
    assert all(url.startswith(folder.as_uri()) for url in requested)


def assert_accessible_and_responsive(page: Page) -> None:
    found = page.evaluate(INSPECT_PAGE)
    assert found["headings"][0] == found["headings"].count(1) == 1
    assert all(after - before <= 1 for before, after in pairwise(found["headings"]))
    assert found["unlabelled"] == []
    assert page.evaluate(HAS_TYPEFACE)
    for width in (360, 768, 1280):
        page.set_viewport_size({"width": width, "height": 800})
        screenshot(page, f"static-report-{page.title().split()[0]}-{width}")
        content_width, viewport_width = page.evaluate(OVERFLOW)
        assert content_width <= viewport_width


@pytest.mark.parametrize(
    "path",
    [
        "out/index.html",
        "out/cross-table.html",
        "out/teams/night-owls.html",
        "private/night-owls/index.html",
    ],
)
def test_a_page_is_accessible_and_responsive(page: Page, folder: Path, path: str):
    page.goto((folder / path).as_uri())
    assert_accessible_and_responsive(page)


def test_a_match_plays_from_disk(page: Page, folder: Path):
    page.goto((folder / "out/index.html").as_uri())
    page.get_by_role("link", name="Cross-table").click()
    cell = page.locator("a.cell").first
    cell.hover()
    page.wait_for_function("document.querySelector('.cell-film img')?.naturalWidth > 0")
    cell.click()
    page.get_by_role("link", name="Match 2").click()
    expect(page.get_by_role("link", name="Match 2")).to_have_attribute("aria-current", "page")
    expect(page.locator("h1")).to_contain_text("Night Owls")
    player = "document.querySelector('[data-viewer]').player"
    page.wait_for_function(f"Boolean({player})")
    page.keyboard.press("Home")
    page.keyboard.press("Space")
    page.wait_for_function(f"{player}.clock.frame > 3")
    assert_accessible_and_responsive(page)


def test_a_link_without_a_match_leads_back(page: Page, folder: Path):
    page.goto(f"{(folder / 'out/match.html').as_uri()}?pairing=../index")
    expect(page.locator(".empty a")).to_be_visible()
