"""Printing of match results, faults, timings and team output to the terminal."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from pacman_engine.cli.failure_text import failure_lines
from pacman_engine.match.analysis import Analysis, analyse
from pacman_engine.match.fuel import fuel_to_seconds
from pacman_engine.match.replay import Replay, Winner
from pacman_engine.match.text import escape_controls, format_count
from pacman_engine.rules import Rules
from pacman_engine.teams.diagnosis.fault_messages import readable_message, readable_stderr
from pacman_engine.teams.faults import FaultKind, Side

_MAX_OUTPUT_LENGTH = 2_000
_FAULT_DESCRIPTIONS = {
    FaultKind.START: "failed in registerInitialState",
    FaultKind.CRASH: "crashed at move {move}",
    FaultKind.ILLEGAL: "chose an illegal action at move {move}",
    FaultKind.MOVE_TIME: "timed out at move {move}",
    FaultKind.WARNINGS: "got too many time warnings at move {move}",
    FaultKind.TOTAL_TIME: "used up its total time at move {move}",
    FaultKind.MEMORY: "ran out of memory at move {move}",
    FaultKind.EXIT: "ended its process at move {move}",
    FaultKind.REPLY: "sent an invalid reply at move {move}",
    FaultKind.FINAL: "failed in final(), after the last move",
}
_BEFORE_PLAY = {
    FaultKind.LOAD: "its code could not be loaded",
    FaultKind.CREATE_TEAM: "createTeam failed",
}


def print_fault(team: str, fault: Mapping[str, Any], debug: str = "") -> None:
    """Print why a team forfeited. `debug` is a command that reproduces the error."""
    error = {**fault, "message": readable_message(fault["message"])}
    print()
    for line in failure_lines(error, f"{team} forfeits: {_describe_fault(fault)}.", debug):
        print(escape_controls(line))


def _describe_fault(fault: Mapping[str, Any]) -> str:
    kind = FaultKind(fault["kind"])
    if kind in _BEFORE_PLAY:
        return _BEFORE_PLAY[kind]
    return f"agent {fault['agent']} {_FAULT_DESCRIPTIONS[kind].format(move=fault['move'])}"


def print_output(team: str, log: Mapping[str, Any]) -> None:
    """Print the end of a team's stdout and stderr, skipping empty streams."""
    for name, text in (("stdout", log["stdout"]), ("stderr", readable_stderr(log["stderr"]))):
        if text:
            print(
                f"\n{escape_controls(team)} {name}:\n"
                f"{escape_controls(text[-_MAX_OUTPUT_LENGTH:].rstrip())}"
            )


def print_times(team: str, log: Mapping[str, Any], fuel: Mapping[str, int] | None = None) -> None:
    """Print a team's total time, its slowest move and its time warnings.

    `fuel` has the team's instruction counts from the sandbox, if available. The times are then
    derived from those counts rather than measured.
    """
    if fuel is None:
        taken = log["seconds"]
        print(
            f"\n{escape_controls(team)}: {taken['total']:.3g} s for all moves. "
            f"The slowest was move {taken['slowest_move']}, which took {taken['slowest']:.3g} s."
        )
    else:
        total, largest = fuel_to_seconds(fuel["total"]), fuel_to_seconds(fuel["largest"])
        slowest = (
            f"The slowest move was move {fuel['largest_move']}, which took {largest:.2g} s."
            if fuel["largest_move"] >= 0
            else "The team completed no moves."
        )
        print(
            f"\n{escape_controls(team)}: {total:.3g} reference seconds in total, including "
            f"start-up. {slowest}"
        )
    for slow in log["warnings"]:
        print(
            f"  Time warning for agent {slow['agent']}: "
            f"move {slow['move']} took {slow['seconds']:.2f} s."
        )


_ENDS = {
    "returned": "enough food was collected",
    "length": "move limit reached",
    "fault": "by forfeit",
    "void": "neither team could be loaded",
}


def print_summary(replay: Replay) -> None:
    red, blue, board, seed = (replay[name] for name in ("red", "blue", "layout_name", "seed"))
    print(
        escape_controls(
            f"{red} (red) vs {blue} (blue) on {board}, {replay['rules']} rules, seed {seed}"
        )
    )
    winner = Winner.by_score(replay["score"])
    end = _ENDS[replay["end"]]
    if replay["end"] == "returned" and not Rules.named(replay["rules"]).carries_food:
        end = "enough food was eaten"
    moves = f"after {format_count(len(replay['moves']), 'move')} ({end})"
    if winner is Winner.DRAW:
        print(f"Draw {moves}.")
    else:
        print(
            escape_controls(
                f"{replay[str(winner)]} ({winner}) wins by {abs(replay['score'])} {moves}."
            )
        )
    if not replay["faults"] and (analysis := analyse(replay)):  # a forfeit's error comes first
        _print_analysis(replay, analysis)


def _print_analysis(replay: Replay, analysis: Analysis) -> None:
    labels = [f"{row.label} ({Side.of(row.agent)})" for row in analysis.rows]
    width = max(map(len, labels))
    print("\n" + "  ".join([" " * width, *(column.label for column in analysis.columns)]))
    for label, row in zip(labels, analysis.rows, strict=True):
        cells = (row.totals.text(column).rjust(len(column.label)) for column in analysis.columns)
        print("  ".join([label.ljust(width), *cells]))
    for side, finding in analysis.findings.items():
        print(escape_controls(f"\n{replay[str(side)]} ({side}): {finding.sentence}"))
        if finding.tip:
            print(finding.tip)


def print_forfeits(replay: Replay) -> None:
    for fault in replay["faults"]:
        location = f"agent {fault['agent']}, move {fault['move']}"
        print(f"The {fault['team']} team forfeits: {fault['kind']} ({location}).")
