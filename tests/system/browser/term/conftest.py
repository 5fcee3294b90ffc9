"""Fixtures that run `site.py` and open it in a browser."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page

from tests.live_site import ROOT, free_port
from tests.migrated_db import copy_migrated_db
from tests.system.browser.conftest import TIMEOUT_MS, watch_page

Step = Callable[[str], None]


@pytest.fixture
def port() -> int:
    return free_port()


@pytest.fixture
def step(tmp_path: Path, port: int, runtime_image: object) -> Iterator[Step]:
    """Start the site, and yield a function that runs a method of `site.Term` in it."""
    copy_migrated_db(tmp_path / "var")
    environment = {name: value for name, value in os.environ.items() if name != "DATABASE_URL"}
    environment |= {"VAR_DIR": str(tmp_path / "var"), "WEB_PORT": str(port), "TIME_ZONE": "UTC"}
    with subprocess.Popen(
        [sys.executable, "-m", "tests.system.browser.term.site", str(port)],
        cwd=ROOT,
        env=environment | {"NUMPY": "0", "LOG_LEVEL": "warning"},
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
    ) as site:

        def step(name: str) -> None:
            assert site.stdout
            print(name, file=site.stdin, flush=True)
            assert site.stdout.readline() == "done\n", f"{name} failed; see the error output"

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
