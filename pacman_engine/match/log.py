"""A team's private log of a match, with its output, fault and move times."""

from __future__ import annotations

from typing import Any

from pacman_engine.teams.diagnosis.fault_messages import readable_fault, readable_stderr
from pacman_engine.teams.interface import Output, TeamFault
from pacman_engine.teams.runners.output import OUTPUT_BYTES
from pymw_bridge.interpreter.output_buffer import OutputBuffer

LogDoc = dict[str, Any]
MAX_WARNINGS = 20
_WHOLE_STREAM_KEYS = ("stdout", "stderr", "truncated")


def stored_log(log: LogDoc, *, by_call: bool) -> LogDoc:
    """Return a team's match log as job results store it, with only one copy of its output.

    If `by_call` is true, the result keeps `calls`, which has the output of each call to an agent.
    Otherwise it keeps the whole match's `stdout` and `stderr`, as the older result format requires.
    """
    left_out = _WHOLE_STREAM_KEYS if by_call else ("calls",)
    return {name: value for name, value in log.items() if name not in left_out}


def log_for_display(log: LogDoc) -> LogDoc:
    """Return a copy of a team's stored match log, prepared for display.

    If the log stores its output per agent call, that output is also joined into one `stdout` and
    one `stderr` for the whole match.
    """
    log = {**log, "fault": readable_fault(log.get("fault"))}
    if "calls" not in log:
        return {**log, "stderr": readable_stderr(log["stderr"]), "calls": []}
    log["calls"] = [{**call, "stderr": readable_stderr(call["stderr"])} for call in log["calls"]]
    streams = {name: OutputBuffer(OUTPUT_BYTES) for name in ("stdout", "stderr")}
    for call in log["calls"]:
        for name, stream in streams.items():
            stream.feed(call[name].encode())
    truncated = any(part.truncated for part in streams.values())
    truncated |= any(call["truncated"] for call in log["calls"])
    return {**log, **{n: part.text() for n, part in streams.items()}, "truncated": truncated}


class TeamLog:
    """Collects one team's output, fault and move times during a match."""

    def __init__(self) -> None:
        self._fault: dict[str, Any] | None = None
        self._total = 0.0
        self._slowest = 0.0
        self._slowest_move = 0
        self._warnings: list[dict[str, Any]] = []
        self._output = Output()

    def record_move(self, move: int, seconds: float) -> None:
        """Record the seconds that the team took for a move. Moves are numbered from 0."""
        self._total += seconds
        if seconds > self._slowest:
            self._slowest, self._slowest_move = seconds, move

    def warn(self, agent: int, move: int, seconds: float) -> None:
        if len(self._warnings) < MAX_WARNINGS:
            self._warnings.append({"agent": agent, "move": move, "seconds": round(seconds, 3)})

    def fault(self, fault: TeamFault, agent: int, move: int) -> None:
        """Record the fault by which the team forfeits, with a hint on how to fix it."""
        from pacman_engine.teams.diagnosis.hints import hint_for  # slow to import

        self._fault = {
            "kind": str(fault.kind),
            "agent": agent,
            "move": move,
            "message": fault.message,
            "traceback": [dict(frame) for frame in fault.traceback],
            "hint": hint_for(fault),
        }

    def printed(self, output: Output) -> None:
        self._output = output

    def document(self) -> LogDoc:
        return {
            "stdout": self._output.stdout,
            "stderr": self._output.stderr,
            "truncated": self._output.truncated,
            "calls": list(self._output.calls),
            "fault": self._fault,
            "seconds": {
                "total": round(self._total, 3),
                "slowest": round(self._slowest, 3),
                "slowest_move": self._slowest_move,
            },
            "warnings": self._warnings,
        }
