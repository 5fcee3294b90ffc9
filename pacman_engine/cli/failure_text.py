"""Formats an agent's error and a check's steps, for local runs and for reports from the site."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from pacman_engine.match.fault_text import traceback_entries, variable_lines
from pacman_engine.match.text import format_count
from pacman_engine.teams.faults import FaultKind

_EXCEPTIONS = (FaultKind.CREATE_TEAM, FaultKind.START, FaultKind.CRASH, FaultKind.FINAL)


def failure_lines(error: Mapping[str, Any], context: str, debug: str = "") -> list[str]:
    """Format an agent's error as lines: message, source line, `context`, variables and advice.

    `error` is a logged fault or an error from the API. The caller must escape control characters.
    """
    frames = error["traceback"]
    last_own = [frame for frame in frames if frame["own"]][-1:]
    variables = [f"  {line}" for line in variable_lines(frames)]
    lines = [
        error["message"],
        *_frame_lines(last_own),
        context,
        *(["Variables in that line:", *variables] if variables else []),
        debug and f"Debug: {debug}",
        error["hint"] and f"Hint: {error['hint']}",
        error.get("guide_url") and f"See {error['guide_url']}",
    ]
    if len(frames) > len(last_own):
        lines += ["Traceback:", *_frame_lines(frames)]
    return [line for line in lines if line]


def _frame_lines(frames: Sequence[Mapping[str, Any]]) -> list[str]:
    return [
        line
        for location, code in traceback_entries(frames)
        for line in (f"  {location}", code and f"    {code}")
    ]


def local_advice(fault: Mapping[str, Any]) -> str:
    """Return debugging advice for an exception in the team's code in a local match, or ""."""
    if fault["kind"] not in _EXCEPTIONS or not any(frame["own"] for frame in fault["traceback"]):
        return ""
    return "add print() above that line and repeat this command, which shows the last output."


def summarise_steps(steps: Sequence[Mapping[str, Any]]) -> str:
    """Return one line for a finished check's steps, each of which has a `state` and a `title`."""
    passed = sum(step["state"] == "passed" for step in steps)
    failed = ", ".join(step["title"] for step in steps if step["state"] == "failed")
    summary = f"Passed {passed} of {format_count(len(steps), 'step')}."
    return f"{summary} Failed: {failed}." if failed else summary
