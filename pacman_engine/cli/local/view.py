"""The `view` command, which opens a replay in the browser."""

from __future__ import annotations

import argparse
import os
import sys
import webbrowser
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import ThreadingTCPServer
from typing import Any

from pacman_engine.cli.files import check_writable, write_json
from pacman_engine.cli.local.logs_file import Logs
from pacman_engine.cli.local.match_source import LoadedMatch, load_match, with_json_errors
from pacman_engine.match.log import log_for_display
from pacman_engine.match.playback import DebugLog, Playback, build_debug_log, build_playback
from pacman_engine.match.playback.html_export import side_by_side_page, viewer_page
from pacman_engine.match.replay import Replay

_LOOPBACK = "127.0.0.1"


@with_json_errors
def run(options: argparse.Namespace) -> int:
    """Serve the viewer page for one or two replays, or write the page to a file."""
    check_writable(options.output)
    names = [options.replay, *([options.other] if options.other else [])]
    loaded = [load_match(name, with_logs=True) for name in names]
    matches = [(one.replay, one.logs) for one in loaded]
    text = (
        side_by_side_page(map(_viewer_documents, matches))
        if options.other
        else render_page(*matches[0])
    )
    if options.output:
        Path(options.output).write_text(text, encoding="utf-8")
    if options.json:
        write_json("-", {"matches": [*map(_document, loaded)], "output": options.output})
    elif options.output:
        print(f"{options.output}: {len(text) / 1000:.0f} kB. Open it in a browser.")
    else:
        serve(text, options.port)
    return 0


def _document(match: LoadedMatch) -> dict[str, Any]:
    logs = {str(side): log_for_display(log) for side, log in match.logs.items()}
    return {**match.document(), "replay": match.replay, "logs": logs}


def render_page(replay: Replay, logs: Logs) -> str:
    return viewer_page(*_viewer_documents((replay, logs)))


def _viewer_documents(match: tuple[Replay, Logs]) -> tuple[Playback, list[DebugLog]]:
    replay, logs = match
    return build_playback(replay), [
        build_debug_log(replay, side, log) for side, log in logs.items()
    ]


def serve(text: str, port: int = 0) -> None:
    """Serve an HTML page on localhost until Ctrl-C, and open it in a browser if possible."""
    with create_server(text, port) as server:
        url = f"http://{_LOOPBACK}:{server.server_address[1]}/"
        print(f"Watch the match at {url} (press Ctrl+C to stop).", flush=True)
        if _has_display():
            webbrowser.open(url)
        try:
            server.serve_forever()
        except KeyboardInterrupt:
            print()


class _Server(ThreadingTCPServer):
    """A server without `HTTPServer`'s host name look-up, which can be slow on macOS."""

    daemon_threads = True
    allow_reuse_address = sys.platform != "win32"  # There, it would share a port that is in use.


def create_server(text: str, port: int = 0) -> ThreadingTCPServer:
    """Return an HTTP server that serves a single HTML page on the loopback interface."""
    return _Server((_LOOPBACK, port), _handler(text.encode()))


def _has_display() -> bool:
    """Return True if there is a graphical display.

    Without one, `webbrowser` may start a text browser in this terminal.
    """
    if sys.platform in ("win32", "darwin"):
        return True
    return bool(os.environ.get("DISPLAY") or os.environ.get("WAYLAND_DISPLAY"))


def _handler(body: bytes) -> type[BaseHTTPRequestHandler]:
    class Handler(BaseHTTPRequestHandler):
        """Serves the page at `/`, but only if the Host header is `localhost` or 127.0.0.1."""

        def do_GET(self) -> None:
            host = self.headers.get("Host", "").partition(":")[0]
            if self.path.partition("?")[0] != "/" or host not in (_LOOPBACK, "localhost"):
                self.send_error(404)
                return
            self.send_response(200)
            self.send_header("Content-Type", "text/html; charset=utf-8")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, format: str, *arguments: object) -> None:
            """Suppress the request log."""

    return Handler
