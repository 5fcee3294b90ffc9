"""Fixtures for browser tests, which share one running site and one Chromium.

Every page that a test opens is monitored. A console error, an uncaught JavaScript exception or a
request to another site fails the test.
"""

from __future__ import annotations

import os
import re
import shutil
from collections.abc import Callable, Generator, Iterator
from contextlib import ExitStack, contextmanager
from functools import cache
from typing import Any

import pytest
from playwright.sync_api import Browser, Page, expect, sync_playwright

from tests.live_site import ROOT, Site
from tests.seed_site import PASSWORD

ARTEFACTS = ROOT / "var" / "test-artefacts"
FLAGS = [
    "--disable-gpu",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--disable-quic",
    "--no-first-run",
]
IDLE_URL = "/static/img/mark.svg"
"""The URL that a tab shows between tests. Leaving the site would end the tab's renderer process."""
TIMEOUT_MS = 120_000
"""Timeout in milliseconds for all browser actions and `expect` assertions."""


@pytest.fixture(scope="package")
def browser() -> Iterator[Browser]:
    """Yield a headless Chromium, which is closed after the tests in this package.

    The browser must not outlive them, because Django rejects database access while Playwright's
    event loop is running.
    """
    path = shutil.which("chromium-headless-shell") or shutil.which("chromium")
    assert path, "chromium is missing: apt-get install chromium-headless-shell"
    flags = [*FLAGS, *(["--no-sandbox"] if os.geteuid() == 0 else [])]
    expect.set_options(timeout=TIMEOUT_MS)
    with sync_playwright() as playwright:
        chromium = playwright.chromium.launch(
            executable_path=path, headless=True, args=flags, timeout=TIMEOUT_MS
        )
        yield chromium
        chromium.close()


@pytest.fixture(scope="session")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    """Yield a running site on which two teams have played a short tournament, the "Warm-up cup"."""
    with Site(tmp_path_factory.mktemp("site")) as running:
        running.run("-m", "tests.seed_site", "people")
        owls, birds = ("bob", "Night Owls", "greedy"), ("eve", "Early Birds", "crasher")
        running.run(
            "-m", "tests.seed_site", "teams", *owls, *birds, "kim", "Late Risers", "wanderer"
        )
        over = "SELECT COUNT(*) FROM agents_agent WHERE state IN ('ready', 'rejected')"
        running.wait_for(lambda: running.value(over) == 3, "the agents are checked")
        running.run("-m", "tests.seed_site", "start", "Warm-up cup", "160")
        drawn = "SELECT COUNT(*) FROM replays_gif WHERE state = 'done'"
        running.wait_for(lambda: running.value(drawn) == 1, "the pictures are drawn")
        state = "SELECT state FROM tournaments_tournament"
        running.wait_for(lambda: running.value(state) == "finished", "the tournament is finished")
        rated = "SELECT COUNT(*) FROM ratings_teamrating"
        running.wait_for(lambda: running.value(rated) == 2, "the teams are rated")
        yield running


OpenPage = Callable[..., Page]
FAILED = pytest.StashKey[bool]()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, pytest.TestReport]:
    """Record whether the test has failed, so that fixtures can check during teardown."""
    report = yield
    item.stash[FAILED] = item.stash.get(FAILED, False) or report.failed
    return report


@contextmanager
def watch_page(
    page: Page,
    test: pytest.Item,
    idle_url: str = "about:blank",
    **listeners: Callable[[Any], object],
) -> Iterator[None]:
    """Attach event listeners to `page` for one test, and save a screenshot if the test fails.

    Each keyword argument names a Playwright event, as in `console=callback`. Afterwards the page
    navigates to `idle_url`.
    """
    for event, watch in listeners.items():
        page.on(event, watch)  # type: ignore[call-overload]
    yield
    if test.stash.get(FAILED, False):
        _save_screenshot(page, re.sub(r"\W+", "-", test.name))
    page.context.set_offline(False)
    page.goto(idle_url)  # otherwise the page would keep polling the site
    for event, watch in listeners.items():
        page.remove_listener(event, watch)


@pytest.fixture(scope="package")
def tab_of(browser: Browser, site: Site) -> Callable[[str, bool], Page]:
    """Return a function `tab_of(user, scripts)` that returns a tab signed in as `user`.

    Tabs are reused across tests, because each new tab starts a new process.
    """

    @cache
    def tab_of(user: str, scripts: bool) -> Page:
        context = browser.new_context(base_url=site.url, java_script_enabled=scripts)
        context.set_default_timeout(TIMEOUT_MS)
        page = context.new_page()
        if user:
            sign_in(page, user)
        return page

    return tab_of


@pytest.fixture
def open_page(site: Site, tab_of: Callable[[str, bool], Page], request: Any) -> Iterator[OpenPage]:
    """Yield a function that returns a monitored tab. Browser errors in the tab fail the test.

    The function is called as `open_page(user="", width=1280, scheme="light", scripts=True)`.
    """
    errors: list[str] = []

    def open_page(
        user: str = "", *, width: int = 1280, scheme: Any = "light", scripts: bool = True
    ) -> Page:
        page = tab_of(user, scripts)
        page.set_viewport_size({"width": width, "height": 800})
        page.emulate_media(color_scheme=scheme)
        watch = watch_page(
            page,
            request.node,
            IDLE_URL,
            pageerror=lambda error: errors.append(f"{page.url}: {error}"),
            console=lambda line: errors.extend(_console_errors(page, line)),
            request=lambda asked: errors.extend(_external_requests(site, asked.url)),
        )
        opened.callback(leave, page, user)
        opened.enter_context(watch)
        return page

    def leave(page: Page, user: str) -> None:
        page.unroute_all()
        for other in page.context.pages[1:]:
            other.close()
        if not user:  # the test may have signed in
            page.context.clear_cookies()

    with ExitStack() as opened:
        yield open_page
    assert errors == []


@pytest.fixture
def fresh_page(open_page: OpenPage, browser: Browser, site: Site) -> Iterator[Page]:
    """Yield a page in a fresh browser context, where console errors do not fail the test.

    Also use this fixture for changes that cannot be undone in a shared tab, such as a fake clock or
    an init script.
    """
    with browser.new_context(base_url=site.url) as context:
        context.set_default_timeout(TIMEOUT_MS)
        yield context.new_page()


def _console_errors(page: Page, line: Any) -> list[str]:
    # Chromium also logs errors that tests cause on purpose: a missing page or a rejected upload.
    url = line.location.get("url", "")
    expected = url.endswith(("/no-such-page/", "/my-team/upload/"))
    offline = any(
        f"ERR_{why}" in line.text for why in ("INTERNET_DISCONNECTED", "CONNECTION_REFUSED")
    )
    if expected or offline or line.type not in ("error", "warning"):
        return []
    return [f"{page.url}: {line.type}: {line.text}"]


def _external_requests(site: Site, url: str) -> list[str]:
    own = url.startswith((f"{site.url}/", "data:", "blob:"))
    return [] if own else [f"a request to {url}"]


def sign_in(page: Page, user: str) -> None:
    page.goto("/accounts/sign-in/")
    page.get_by_label("Username").fill(user)
    page.get_by_label("Password").fill(PASSWORD)
    page.locator("main").get_by_role("button", name="Sign in").click()
    page.wait_for_url(re.compile(r"(?<!/accounts/sign-in/)$"))


def screenshot(page: Page, name: str) -> None:
    """Save a full-page screenshot to `ARTEFACTS` if the environment has `PICTURES=1`."""
    if os.environ.get("PICTURES") == "1":
        _save_screenshot(page, name)


def _save_screenshot(page: Page, name: str) -> None:
    ARTEFACTS.mkdir(mode=0o700, parents=True, exist_ok=True)
    page.screenshot(path=ARTEFACTS / f"{name}.png", full_page=True)
