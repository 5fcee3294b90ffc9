"""A client of the Debug Adapter Protocol, which drives debugpy as VS Code does."""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from threading import Timer
from typing import Any

from tests.timeouts import LONG_TIMEOUT


class Editor:
    def __init__(self, adapter: subprocess.Popen[bytes]) -> None:
        assert adapter.stdin
        assert adapter.stdout
        self._to, self._from = adapter.stdin, adapter.stdout
        self._sent = 0
        self._unread: list[dict[str, Any]] = []
        self._thread = 0
        self.frame = 0
        self.output = ""

    def send(self, command: str, **arguments: Any) -> None:
        self._sent += 1
        request = {"seq": self._sent, "type": "request", "command": command}
        body = json.dumps({**request, "arguments": arguments}).encode()
        self._to.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
        self._to.flush()

    def ask(self, command: str, **arguments: Any) -> Any:
        self.send(command, **arguments)
        response = self.wait_for("request_seq", self._sent)
        assert response["success"], response
        return response.get("body")

    def wait_for(self, key: str, *values: object) -> dict[str, Any]:
        while not (found := [one for one in self._unread if one.get(key) in values]):
            size = int(self._from.readline().partition(b":")[2])
            self._from.readline()
            message = json.loads(self._from.read(size))
            if message.get("event") == "output":
                self.output += message["body"]["output"]
            self._unread.append(message)
        self._unread.remove(found[0])
        return found[0]

    def next_stop(self) -> tuple[Path, int] | None:
        """Continue, and return the file and line of the next stop, or None at the program's end."""
        if self._thread:
            self.ask("continue", threadId=self._thread)
        event = self.wait_for("event", "stopped", "terminated")
        if event["event"] == "terminated":
            return None
        self._thread = event["body"]["threadId"]
        frame = self.ask("stackTrace", threadId=self._thread)["stackFrames"][0]
        self.frame = frame["id"]
        return Path(frame["source"]["path"]), frame["line"]

    def evaluate(self, expression: str) -> str:
        return str(self.ask("evaluate", expression=expression, frameId=self.frame)["result"])


@contextmanager
def launch(configuration: Mapping[str, Any], breakpoints: Mapping[Path, int]) -> Iterator[Editor]:
    """Start an entry of `launch.json` in the current folder, with one breakpoint in each file."""
    command = [sys.executable, "-P", "-m", "debugpy.adapter"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as adapter:
        watchdog = Timer(LONG_TIMEOUT, adapter.kill)
        watchdog.start()
        try:
            editor = Editor(adapter)
            editor.ask("initialize", adapterID="debugpy", pathFormat="path")
            editor.send("launch", **{**configuration, "cwd": str(Path.cwd())})
            editor.wait_for("event", "initialized")
            for path, line in breakpoints.items():
                source = {"path": str(path)}
                editor.ask("setBreakpoints", source=source, breakpoints=[{"line": line}])
            editor.ask("configurationDone")
            yield editor
            editor.ask("disconnect")
            adapter.communicate()
        finally:
            watchdog.cancel()
