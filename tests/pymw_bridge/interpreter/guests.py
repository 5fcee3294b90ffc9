"""Helpers that run Python source code in a fresh sandboxed guest of the current runtime image.

The source runs as a team's main file, so it has the same environment as an agent. It can print, or
assign a JSON-serialisable value to `result`.
"""

from __future__ import annotations

import json
from dataclasses import dataclass
from textwrap import dedent
from typing import Any

from pacman_engine.layout import Layout
from pacman_engine.rules import Rules
from pacman_engine.runtime import Image, current_image
from pacman_engine.teams.interface import TeamFault, TeamSetup
from pacman_engine.teams.runners.wasm import WasmTeam
from pacman_engine.teams.upload.archive import TeamArchive
from pymw_bridge.interpreter.guest_thread import in_guest_thread

BOARD = """\
%%%%%%%%%%
%3 .  . 4%
%  .  .  %
%1 .  . 2%
%%%%%%%%%%
"""
_MARK = "=== the result follows ==="
_TAIL = f"""
print({_MARK!r})
import json
print(json.dumps(globals().get("result"), default=repr))
"""


@dataclass(frozen=True)
class GuestRun:
    """The outcome of running source code in a guest: its `result` value, fault, output and fuel."""

    result: Any
    fault: TeamFault | None
    stdout: str
    stderr: str
    fuel: int


def setup(random_key: str = "key") -> TeamSetup:
    """Return minimal match settings (`TeamSetup`) for a team that is loaded but never plays."""
    return TeamSetup(
        red=True,
        layout=Layout.parse(BOARD, "test"),
        rules=Rules.named("modern"),
        length=100,
        random_key=random_key,
    )


def run_in_guest(
    source: str,
    files: dict[str, str | bytes] | None = None,
    *,
    seconds: float = 30.0,
    random_key: str = "key",
    image: Image | None = None,
) -> GuestRun:
    """Run `source` in a guest, with at most `seconds` reference seconds of fuel.

    `files` are placed next to the source, in /home. The source is dedented, and must not end with
    an unfinished block.
    """
    texts = {"main.py": dedent(source) + _TAIL, **(files or {})}
    content = {n: t.encode() if isinstance(t, str) else t for n, t in texts.items()}
    archive = TeamArchive(content, "main.py")
    return in_guest_thread(lambda: _run(archive, seconds, random_key, image))


def _run(archive: TeamArchive, seconds: float, random_key: str, image: Image | None) -> GuestRun:
    team = WasmTeam(image or current_image(), archive, setup(random_key))
    fault = None
    try:
        team.load(seconds)
    except TeamFault as error:
        fault = error
    finally:
        team.close()
    output = team.output()
    stdout, _, answer = output.stdout.partition(f"{_MARK}\n")
    result, _, rest = answer.partition("\n")  # Threads may print after the result.
    return GuestRun(json.loads(result or "null"), fault, stdout + rest, output.stderr, team.fuel)


def result_of(source: str, files: dict[str, str | bytes] | None = None, **options: Any) -> Any:
    """Run `source` in a guest, assert that it has no fault, and return its `result` value."""
    ran = run_in_guest(source, files, **options)
    assert ran.fault is None, format_run(ran)
    return ran.result


def format_run(ran: GuestRun) -> str:
    """Format a guest's fault, traceback and output for an assertion message."""
    if ran.fault is None:
        return ran.stdout + ran.stderr
    frames = "\n".join(f"{f['file']}:{f['line']} {f['code']}" for f in ran.fault.traceback)
    return f"{ran.fault.message}\n{frames}\n{ran.stdout}{ran.stderr}"
