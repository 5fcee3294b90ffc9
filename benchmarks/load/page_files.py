"""The files that a real browser with an empty cache requests for a page."""

from __future__ import annotations

from collections.abc import Iterable
from urllib.parse import urlsplit

from playwright.sync_api import sync_playwright

from tests.subprocesses import find_program


def files_of(url: str, paths: Iterable[str], session: str) -> dict[str, list[list[str]]]:
    """Return each page's static files in two rounds: those that it names, and those they name."""
    shell = find_program("chromium-headless-shell", "chromium-headless-shell")
    found = {}
    with sync_playwright() as playwright, playwright.chromium.launch(executable_path=shell) as app:
        for path in paths:
            with app.new_context(base_url=url, ignore_https_errors=True) as context:
                context.add_cookies([{"name": "sessionid", "value": session, "url": url}])
                context.route("**/images/*.wasm", lambda route: route.abort())
                requested: dict[str, None] = {}
                context.on("request", lambda one, into=requested: into.setdefault(one.url))
                page = context.new_page()
                response = page.goto(path, wait_until="networkidle", timeout=120_000)
                if response is None or not response.ok:
                    raise RuntimeError(f"{path} did not load")
                html = response.text()
            files = list(dict.fromkeys(urlsplit(one).path for one in requested))
            static = [one for one in files if one.startswith("/static/")]
            named = [one for one in static if one in html]
            found[path] = [named, [one for one in static if one not in named]]
    return found
