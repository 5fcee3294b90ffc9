"""Printing the progress and the result of a submission's check on the site."""

from __future__ import annotations

import os
import shlex
from collections.abc import Mapping, Sequence
from typing import Any

from pacman_engine.cli.failure_text import failure_lines, summarise_steps
from pacman_engine.cli.progress import Progress
from pacman_engine.cli.site.command import say
from pacman_engine.cli.site.text import describe_level, format_time
from pacman_engine.client.shell import command
from pacman_engine.match.text import escape_controls

_MAX_OUTPUT_LENGTH = 2_000
_UNFINISHED = ("waiting", "running")


class CheckPrinter:
    """Prints why a check is waiting and, on a terminal, which step is running."""

    def __init__(self) -> None:
        self._progress = Progress("Checking", delay=0.0)
        self._printed: set[str] = set()

    def show(self, check: Mapping[str, Any]) -> None:
        self.clear()
        steps = check["steps"]
        finished = [step for step in steps if step["state"] not in _UNFINISHED]
        for line in _waiting_lines(check):
            if line not in self._printed:
                self._printed.add(line)
                say(line)
        running = next((step["title"] for step in steps if step["state"] == "running"), "")
        if steps and not check["is_finished"]:
            self._progress(len(finished) / len(steps), escape_controls(running))

    def clear(self) -> None:
        self._progress.done()


def _waiting_lines(check: Mapping[str, Any]) -> list[str]:
    if check["is_finished"] or any(step["state"] != "waiting" for step in check["steps"]):
        return []
    if check["waits_for_numpy"]:
        return ["Waiting for the site to build its runtime image with numpy. That takes minutes."]
    position = check["queue_position"]
    return [f"Waiting for the check{f': number {position} in the queue' if position else ''}."]


def result_lines(
    submission: Mapping[str, Any],
    check: Mapping[str, Any],
    packing_notes: Sequence[str],
    course: Mapping[str, Any],
    team: Sequence[str],
) -> list[str]:
    """Format a finished check. `team` is the command-line arguments that name the local code."""
    lines = [""]
    if error := check["error"]:
        lines += [*error_lines(error, f"{_title(error)}.", team), ""]
        for name in ("stdout", "stderr"):
            if check[name]:
                lines += [f"The team's {name}:", check[name][-_MAX_OUTPUT_LENGTH:].rstrip(), ""]
    notes = dict.fromkeys([*packing_notes, *(one["message"] for one in check["warnings"])])
    lines += [summarise_steps(check["steps"]), *(f"Note: {note}" for note in notes)]
    lines.append(_verdict(submission, check))
    if submission["status"] == "accepted":
        lines += _deadline_lines(submission, course)
    return [*lines, f"Report: {submission['url']}"]


def trial_lines(version: int, trial: Mapping[str, Any], team: Sequence[str]) -> list[str]:
    """Format the trial matches' most frequent error, the level reached, and their status."""
    lines = [""]
    for error in trial["errors"][:1]:
        context = f"v{version} forfeited a trial match. {_title(error)}."
        lines += [*error_lines(error, context, team), ""]
    if level := trial.get("level"):
        lines.append(f"Level: {describe_level(version, level)}")
    if not trial["is_finished"]:
        results = f"`{command('status')}`" if "level" in trial else "The report"
        lines.append(f"The trial matches continue on the site. {results} will show the result.")
    elif not level:
        lines.append("The trial matches have ended. See the report for their results.")
    return lines


def error_lines(error: Mapping[str, Any], context: str, team: Sequence[str]) -> list[str]:
    """Return an error from the API, with the command that reproduces it on the local `team`."""
    if url := error.get("match_url"):
        debug = command("debug", url, *team)
    elif for_posix := error.get("command"):
        debug = command(*shlex.split(for_posix)[1:])
    else:
        debug = command("check", *team)
    return failure_lines({**error, "message": error["message"] or error["title"]}, context, debug)


def sandbox_arguments(submission: Mapping[str, Any] | None) -> list[str]:
    """Return the `--sandbox` option for a submission that needs native packages, or []."""
    if not (submission and submission.get("is_native_only")):
        return []
    return ["--sandbox", "native" if os.environ.get("NATIVE_PACKAGES") else "none"]


def _title(error: Mapping[str, Any]) -> str:
    return f"{error['title']} at move {error['move']}" if error["move"] else str(error["title"])


def _verdict(submission: Mapping[str, Any], check: Mapping[str, Any]) -> str:
    version = f"v{submission['version']}"
    if submission["status"] != "accepted":
        return f"Rejected: {version} will not play. Fix the error and submit again."
    but = ", but it failed on every real layout that was tried" if check["error"] else ""
    active = (
        "It is your team's active submission."
        if submission["is_active"]
        else "It is not your team's active submission. You can change that on the My team page."
    )
    return f"Accepted: {version} passed the check{but}. {active}"


def _deadline_lines(submission: Mapping[str, Any], course: Mapping[str, Any]) -> list[str]:
    missed = " and ".join(
        f"{one['tournament']['name']} ({format_time(one['deadline'], course)})"
        for one in submission["missed_deadlines"]
    )
    coming = submission["next_tournament"]
    penalties = submission["late_penalties"]
    lines = [("Late: " if one["days"] else "") + one["message"] for one in penalties]
    if not missed:
        is_in_time = coming and all(
            one["tournament"]["slug"] != coming["slug"] for one in penalties
        )
        return [*lines, f"It is in time for {coming['name']}."] if is_in_time else lines
    instead = f" It can first play in {coming['name']}." if coming else ""
    return [
        *lines,
        f"Late: v{submission['version']} arrived after the deadline of {missed}, so it will not "
        f"play there.{instead} If you need extra time, ask your instructor.",
    ]
