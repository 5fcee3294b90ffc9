"""Runs the JavaScript sandbox runtime (`static/js/host/`) in a real browser, without a WebDriver.

The page (`tab.js`) polls a small HTTP server for commands. Each poll carries the result of the
previous command.

BROWSERS=webkit adds WebKitGTK as a substitute for Safari. WebKitGTK has no JSPI, so it fails the
tests with the deepest recursion. Chromium's headless shell, unlike the full browser, crashes when
any module reads past the end of its memory.
"""

from __future__ import annotations

import json
import os
import signal
import subprocess
import tempfile
import threading
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from functools import partial
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from queue import SimpleQueue
from typing import Any

import pytest

from pymw_bridge.interpreter.images import Image
from tests.live_site import ROOT, free_port
from tests.subprocesses import await_gone, descendants, find_program
from tests.timeouts import LONG_TIMEOUT
from tournament.core.http.csp import SCRIPT_SOURCES, WORKER_POLICIES

from .native_guests import Refused

BROWSERS = ["chromium", "firefox", *os.environ.get("BROWSERS", "").split()]
IN_BROWSERS = [
    pytest.param(name, marks=[pytest.mark.browser, pytest.mark.xdist_group(name)])
    for name in BROWSERS
]
_POLICY = f"default-src 'self'; script-src {' '.join(SCRIPT_SOURCES)}"
_PAGE = b'<!doctype html><script type="module" src="/tests/packaging/host/tab.js"></script>'


class Tab:
    """Remote control for the test page in a browser tab.

    Any other method call is forwarded to the function of that name that the page's sandbox runtime
    provides to guests.
    """

    def __init__(self) -> None:
        self.questions: SimpleQueue[Any] = SimpleQueue()
        self.answers: SimpleQueue[Any] = SimpleQueue()
        self.images: dict[str, Path] = {}
        self.pid = 0
        self.missing_script: FileNotFoundError | None = None

    def ask(self, name: str, *arguments: object) -> Any:
        """Call a function of `tab.js` and return its result.

        Raise `Refused` if the function throws.
        """
        self.questions.put([name, *arguments])
        answer = {} if self.missing_script else self.answers.get(timeout=5 * LONG_TIMEOUT)
        if self.missing_script:  # The page will never answer.
            raise self.missing_script
        if "error" in answer:
            raise Refused(answer["error"])
        return answer.get("value")

    def offer(self, *images: Image) -> list[str]:
        """Make the runtime images available for the page to download, and return their SHA-256 hex
        digests.
        """
        self.images |= {image.sha256: image.path for image in images}
        return [image.sha256 for image in images]

    def run(self, images: Sequence[Image], request: str, files: Mapping[str, bytes]) -> Any:
        """Run a runtime image's program in the page, and return the outcome as a dict.

        `word` is the exit status and `rest` is the output. `shares` lists the reported progress
        fractions, and `texts` lists the saved checkpoints.
        """
        texts = {name: data.decode("latin-1") for name, data in files.items()}
        return self.ask("run", self.offer(*images), request, texts)

    def talk(self, image: Image, max_pages: int = 0) -> Tab:
        """Start a new session with `image`, discarding all existing guests.

        `max_pages` simulates a device that limits each guest to that many memory pages.
        """
        self.ask("begin", *self.offer(image), max_pages)
        return self

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        return partial(self.ask, "talk", name.replace("_", "-"))


class Host:
    """Runs the BOINC task in the folder `slot` in a browser tab.

    It has the same interface as `Host` in `tests/pacman_engine/in_image/sandbox_runtime.py`.
    """

    def __init__(self, tab: Tab, slot: Path, image: Image) -> None:
        files = {path.name: path.read_bytes() for path in slot.iterdir()}
        self._run = partial(tab.run, [image], "task", files)

    def run(self) -> tuple[str, bytes]:
        """Run the task, and return its exit status (such as "done") and its output or error
        message.
        """
        outcome = self._run()
        self.shares, self.checkpoint = outcome["shares"], "".join(outcome["texts"][-1:])
        return outcome["word"], outcome["rest"].encode("latin-1")


class _Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        if self.path.endswith(".js"):
            try:
                self._send((ROOT / self.path[1:]).read_bytes(), "text/javascript")
            except FileNotFoundError as error:
                self.server.tab.missing_script = error
                self.server.tab.answers.put({})
        elif self.path.endswith(".wasm"):
            image = self.server.tab.images[Path(self.path).stem]
            self._send(image.read_bytes(), "application/wasm")
        else:
            self._send(_PAGE, "text/html")

    def do_POST(self) -> None:
        tab = self.server.tab
        if answer := json.loads(self.rfile.read(int(self.headers["Content-Length"]))):
            tab.answers.put(answer)
        self._send(json.dumps(tab.questions.get()).encode(), "application/json")

    def _send(self, content: bytes, kind: str) -> None:
        self.send_response(200)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Security-Policy", WORKER_POLICIES.get(self.path, _POLICY))
        self.send_header("Cache-Control", "max-age=3600")
        for name in ("Content-Length", "Image-Length"):
            self.send_header(name, str(len(content)))
        with suppress(ConnectionError):
            self.end_headers()
            self.wfile.write(content)

    def log_message(self, *words: object) -> None:
        pass


def command_for(browser: str, home: Path) -> list[str]:
    """Return the command line that starts the browser.

    Chromium and Firefox are given a proxy that does not exist, so their telemetry goes nowhere.
    """
    unused_port = free_port()
    if browser == "chromium":
        shell = find_program("chromium-headless-shell", "chromium-headless-shell")
        # Without a debugging port, the shell exits immediately.
        flags = ["--no-sandbox", "--disable-gpu", "--remote-debugging-port=0"]
        # The shell has no trap handler, so any out-of-bounds access would crash its tab.
        flags.append("--js-flags=--wasm-enforce-bounds-checks")
        return [shell, *flags, f"--user-data-dir={home}", f"--proxy-server=127.0.0.1:{unused_port}"]
    if browser == "webkit":
        mini = next(Path("/usr/lib").glob("*/webkit2gtk-*/MiniBrowser"))
        return [find_program("xvfb-run", "xvfb xauth"), "-a", str(mini)]
    preferences = {
        "network.proxy.type": 1,
        "network.proxy.socks": "127.0.0.1",
        "network.proxy.socks_port": unused_port,
        "network.proxy.failover_direct": False,
        "network.proxy.allow_bypass": False,
        "network.dns.forceResolve": "127.0.0.1",
        "network.http.response.timeout": 0,
        "dom.ipc.processPrelaunch.enabled": False,
        "browser.newtabpage.enabled": False,
        "browser.preonboarding.enabled": False,
        "datareporting.policy.dataSubmissionEnabled": False,
    }
    lines = (f'user_pref("{name}", {json.dumps(value)});\n' for name, value in preferences.items())
    (home / "user.js").write_text("".join(lines))
    return [find_program("firefox-esr", "firefox-esr"), "--headless", "--profile", str(home)]


@contextmanager
def open_browser(browser: str) -> Iterator[Tab]:
    """Start the browser with a fresh profile, yield its tab, and kill the browser afterwards."""
    with (
        tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as home,
        ThreadingHTTPServer(("127.0.0.1", 0), _Handler) as server,
    ):
        tab = server.tab = Tab()
        process = subprocess.Popen(
            [*command_for(browser, Path(home)), f"http://127.0.0.1:{server.server_port}/"],
            env={**os.environ, "HOME": home, "MOZ_CRASHREPORTER_DISABLE": "1"},
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            start_new_session=True,
        )
        tab.pid = process.pid
        threading.Thread(target=server.serve_forever, args=(0.1,)).start()
        try:
            yield tab
        finally:
            family = descendants(process.pid)
            os.killpg(process.pid, signal.SIGKILL)
            process.wait()
            tab.questions.put(None)
            server.shutdown()
            for pid in family:
                await_gone(pid)
