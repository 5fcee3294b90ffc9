"""How soon a match is on the screen, how smoothly it plays, and how large its film is.

    python -m benchmarks viewer

Headless Chromium without a graphics card shows a match of 1200 moves from a server on loopback.
"""

from __future__ import annotations

import gzip
import os
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from threading import Thread
from typing import Any

from playwright.sync_api import Page, sync_playwright

from benchmarks.gif import restless_match
from pacman_engine.cli.view import server_of
from pacman_engine.playback import as_json, film_of
from pacman_engine.playback.html_export import page as page_of

SHOWN, JUMP, FRAMES, KILOBYTES = 300, 50, 55, 25
"""Milliseconds, milliseconds, pictures a second (of the screen's 60), kilobytes."""

_SHOWN = "performance.getEntriesByName('match-shown')[0]?.startTime"
_JUMPS = """async () => {
    const { player } = document.querySelector("[data-viewer]");
    const painted = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
    const times = [];
    for (let jump = 0; jump < 60; jump += 1) {
        await painted();
        const began = performance.now();
        player.jump((jump * 677) % 1200);
        await painted();
        times.push(performance.now() - began);
    }
    return Math.max(...times);
}"""
_PLAYING = """async () => {
    const { player } = document.querySelector("[data-viewer]");
    const shown = new Set();
    const show = player.clock.show;
    let pictures = 0;
    player.clock.show = (frame, since) => { pictures += 1; shown.add(frame); show(frame, since); };
    player.jump(100);
    player.clock.play();
    const began = performance.now();
    await new Promise((done) => setTimeout(done, 5000));
    const seconds = (performance.now() - began) / 1000;
    player.clock.pause();
    return { pictures: pictures / seconds, left_out: player.clock.frame - 100 + 1 - shown.size };
}"""


def run() -> Iterator[dict[str, Any]]:
    """The measurements."""
    film = film_of(restless_match("nightgarden", 1))
    size = len(gzip.compress(as_json(film))) / 1000
    yield {"name": "film, gzipped", "value": size, "unit": "kB", "at_most": KILOBYTES}
    with _opened(page_of(film)) as page:
        page.wait_for_function(f"() => {_SHOWN}")
        shown = min(_reloaded(page) for _ in range(5))
        yield {
            "name": "time until the match is shown",
            "value": shown,
            "unit": "ms",
            "at_most": SHOWN,
        }
        longest = page.evaluate(_JUMPS)
        yield {"name": "longest of 60 jumps", "value": longest, "unit": "ms", "at_most": JUMP}
        played = page.evaluate(_PLAYING)
        pictures = {"name": "frames per second at 1x", "value": played["pictures"]}
        yield {**pictures, "at_least": FRAMES}
        yield {"name": "moves skipped at 1x", "value": played["left_out"], "at_most": 0}


def _reloaded(page: Page) -> float:
    page.reload()
    page.wait_for_function(f"() => {_SHOWN}")
    return float(page.evaluate(_SHOWN))


@contextmanager
def _opened(text: str) -> Iterator[Page]:
    """A page, served on loopback, in a browser."""
    flags = ["--disable-gpu", *(["--no-sandbox"] if os.geteuid() == 0 else [])]
    with server_of(text) as server, sync_playwright() as playwright:
        Thread(target=server.serve_forever, daemon=True).start()
        path = shutil.which("chromium-headless-shell") or shutil.which("chromium")
        browser = playwright.chromium.launch(executable_path=path, args=flags)
        page = browser.new_page(viewport={"width": 1280, "height": 800})
        page.goto(f"http://127.0.0.1:{server.server_port}/")
        yield page
        browser.close()
        server.shutdown()
