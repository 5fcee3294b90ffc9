"""Benchmark of the replay viewer: load time, smoothness and size of the playback document.

    python -m benchmarks viewer

Headless Chromium without a GPU shows a 1200-move match from a local server.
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

from benchmarks.gif import random_walk_match
from pacman_engine.cli.local.view import create_server
from pacman_engine.match.playback import as_json, build_playback
from pacman_engine.match.playback.html_export import viewer_page as page_of

MAX_LOAD_MS, MAX_JUMP_MS, MIN_FPS, MAX_KILOBYTES = 300, 50, 55, 25
"""The targets. The frame rate is measured on a display with 60 frames per second."""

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
    playback = build_playback(random_walk_match("nightgarden", 1))
    size = len(gzip.compress(as_json(playback))) / 1000
    yield {"name": "film, gzipped", "value": size, "unit": "kB", "at_most": MAX_KILOBYTES}
    with _open_page(page_of(playback)) as page:
        page.wait_for_function(f"() => {_SHOWN}")
        shown = min(_reload_time(page) for _ in range(5))
        yield {
            "name": "time until the match is shown",
            "value": shown,
            "unit": "ms",
            "at_most": MAX_LOAD_MS,
        }
        longest = page.evaluate(_JUMPS)
        yield {
            "name": "longest of 60 jumps",
            "value": longest,
            "unit": "ms",
            "at_most": MAX_JUMP_MS,
        }
        played = page.evaluate(_PLAYING)
        frames = {"name": "frames per second at 1x", "value": played["pictures"]}
        yield {**frames, "at_least": MIN_FPS}
        yield {"name": "moves skipped at 1x", "value": played["left_out"], "at_most": 0}


def _reload_time(page: Page) -> float:
    page.reload()
    page.wait_for_function(f"() => {_SHOWN}")
    return float(page.evaluate(_SHOWN))


@contextmanager
def _open_page(text: str) -> Iterator[Page]:
    """Serve the HTML `text` on localhost and yield a browser page that shows it."""
    flags = ["--disable-gpu", *(["--no-sandbox"] if os.geteuid() == 0 else [])]
    with create_server(text) as server, sync_playwright() as playwright:
        Thread(target=server.serve_forever, daemon=True).start()
        path = shutil.which("chromium-headless-shell") or shutil.which("chromium")
        browser = playwright.chromium.launch(executable_path=path, args=flags)
        page = browser.new_page(viewport={"width": 1280, "height": 800})
        page.goto(f"http://127.0.0.1:{server.server_port}/")
        yield page
        browser.close()
        server.shutdown()
