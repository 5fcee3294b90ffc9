"""Benchmark of matches in a Chromium tab, and of the first visit to the Play page.

    python -m benchmarks browser

Matches are compared with the Python sandbox runtime. The visit goes to a running site over a
simulated 25 Mbit/s connection that delays each request by 30 ms.
"""

from __future__ import annotations

import os
import re
import socket
import tempfile
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from select import select
from socketserver import BaseRequestHandler, ThreadingTCPServer
from statistics import median
from threading import Lock, Thread
from typing import Any

from playwright.sync_api import Page, sync_playwright

from benchmarks._volunteer_jobs import play_in_host, play_in_python, write_job
from pacman_engine.runtime import current_image, images_folder
from tests.live_site import Site
from tests.packaging.host import browser_host
from tests.subprocesses import descendants, find_program

PAIRS = (("baseline", "baseline"), ("tactician", "homebound"))
REPEATS = 7
BYTES_PER_SECOND, DELAY = 25e6 / 8, 0.03


def run() -> Iterator[dict[str, Any]]:
    with tempfile.TemporaryDirectory() as slot, browser_host.open_browser("chromium") as tab:
        for pair in PAIRS:
            spec = write_job(Path(slot), pair, ["nightgarden"], "bench")
            _, *warm = (_ratio(tab, Path(slot), spec) for _ in range(1 + REPEATS))
            yield {"name": f"CPU / Python host: {', '.join(pair)}", "value": median(warm)}
        yield {
            "name": "peak memory of the tab during jobs",
            "value": _memory("VmHWM"),
            "unit": "MB",
        }
    with tempfile.TemporaryDirectory() as folder:
        site = Site(Path(folder), IMAGES_DIR=str(images_folder()))
        with site, _ThrottlingProxy(site.port) as proxy, sync_playwright() as playwright:
            Thread(target=proxy.serve_forever, daemon=True).start()
            shell = find_program("chromium-headless-shell", "chromium-headless-shell")
            with playwright.chromium.launch(executable_path=shell) as browser:
                yield from _visits(browser.new_page(base_url=proxy.url), proxy)
            proxy.shutdown()


def _ratio(tab: browser_host.Tab, slot: Path, spec: dict[str, Any]) -> float:
    before = time.process_time()
    expected = play_in_python(slot, spec)
    ours, before = time.process_time() - before, _browser_cpu_seconds()
    assert play_in_host(browser_host.Host(tab, slot, current_image())) == expected
    return (_browser_cpu_seconds() - before) / ours


def _visits(page: Page, proxy: _ThrottlingProxy) -> Iterator[dict[str, Any]]:
    page.goto("/guide/")
    yield {"name": "memory of a tab with the guide", "value": _memory("VmRSS"), "unit": "MB"}
    page.context.new_cdp_session(page).send("Network.clearBrowserCache")
    proxy.bytes = 0
    page.goto("/play/")
    yield {
        "name": "wait for a match, first visit",
        "value": _seconds_until_shown(page),
        "unit": "s",
        "at_most": 10,
    }
    yield {"name": "download size, first visit", "value": proxy.bytes / 1e6, "unit": "MB"}
    before = page.evaluate("performance.now()") / 1000
    yield {
        "name": "second match",
        "value": _seconds_until_shown(page) - before,
        "unit": "s",
        "at_most": 1,
    }
    yield {"name": "peak memory of the tab", "value": _memory("VmHWM"), "unit": "MB"}
    yield {"name": "memory of the tab between matches", "value": _memory("VmRSS"), "unit": "MB"}
    page.goto("/play/")
    yield {
        "name": "wait for a match, later visit",
        "value": _seconds_until_shown(page),
        "unit": "s",
    }


def _seconds_until_shown(page: Page) -> float:
    """Run a match and return the seconds from the page load until the match appeared on screen."""
    page.get_by_role("button", name="Run", exact=True).click()
    page.get_by_role("button", name="Skip to result").wait_for()
    return page.evaluate("performance.getEntriesByName('match-shown').at(-1).startTime") / 1000


def _read_proc_files(file: str, command_part: bytes = b"") -> Iterator[str]:
    for pid in descendants(os.getpid()):
        with suppress(OSError):
            if command_part in Path(f"/proc/{pid}/cmdline").read_bytes():
                yield Path(f"/proc/{pid}/{file}").read_text()


def _browser_cpu_seconds() -> float:
    """Return the CPU seconds used by all browser processes, including WebAssembly compilation."""
    ticks = (text.rpartition(")")[2].split()[11:13] for text in _read_proc_files("stat"))
    return sum(int(user) + int(system) for user, system in ticks) / os.sysconf("SC_CLK_TCK")


def _memory(field: str) -> float:
    texts = "".join(_read_proc_files("status", b"--type=renderer"))
    return max(map(int, re.findall(rf"{field}:\s*(\d+)", texts))) / 1024


class _ThrottlingProxy(ThreadingTCPServer):
    """A TCP proxy that limits bandwidth, adds latency and counts the bytes downloaded."""

    daemon_threads = True
    request_queue_size = 64

    def __init__(self, port: int) -> None:
        super().__init__(("127.0.0.1", 0), _Connection)
        self.port, self.url = port, f"http://127.0.0.1:{self.server_address[1]}"
        self.bytes, self.wire = 0, Lock()


class _Connection(BaseRequestHandler):
    def handle(self) -> None:
        proxy, client = self.server, self.request
        client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        with socket.create_connection(("127.0.0.1", proxy.port)) as upstream, suppress(OSError):
            while data := (end := select([client, upstream], [], [])[0][0]).recv(65_536):
                if end is client:
                    time.sleep(DELAY)
                else:
                    with proxy.wire:
                        proxy.bytes += len(data)
                        time.sleep(len(data) / BYTES_PER_SECOND)
                (upstream if end is client else client).sendall(data)
