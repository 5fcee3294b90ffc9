"""Fixtures that run `site.py` and open it in a browser."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page

from tests.live_site import free_port
from tests.system.browser.conftest import TIMEOUT_MS, watch_page
from tests.system.browser.term.site_process import Step, running_site

__all__ = ["Step"]


@pytest.fixture
def port() -> int:
    return free_port()


@pytest.fixture
def step(tmp_path: Path, port: int, runtime_image: object) -> Iterator[Step]:
    with running_site(tmp_path, port) as step:
        yield step


@pytest.fixture
def page(browser: Browser, step: Step, port: int, request: pytest.FixtureRequest) -> Iterator[Page]:
    errors: list[object] = []
    with browser.new_context(base_url=f"http://127.0.0.1:{port}") as context:
        context.set_default_timeout(TIMEOUT_MS)
        page = context.new_page()
        with watch_page(page, request.node, pageerror=lambda error: errors.append(error)):
            yield page
    assert errors == []
