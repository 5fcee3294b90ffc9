"""Printing the progress and the result of a submission's check on the site."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from pacman_engine.cli.progress import Progress
from pacman_engine.cli.site_command import say
from pacman_engine.cli.site_text import format_time
from pacman_engine.playback.escape import escape_controls
from pacman_engine.trial_text import traceback_entries

_MAX_OUTPUT_LENGTH = 2_000
_UNFINISHED = ("waiting", "running")


class CheckPrinter:
    """Prints each step once, when it finishes. A terminal also shows the step that is running."""

    def __init__(self) -> None:
        self._progress = Progress("Checking", delay=0.0)
        self._printed: set[str] = set()

    def show(self, check: Mapping[str, Any]) -> None:
        self.clear()
        steps = check["steps"]
        finished = [step for step in steps if step["state"] not in _UNFINISHED]
        for line in (*_waiting_lines(check), *map(_step_line, finished)):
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


def _step_line(step: Mapping[str, Any]) -> str:
    is_timed = step["seconds"] is not None and step["state"] != "skipped"
    seconds = f"{step['seconds']:.1f} s" if is_timed else ""
    detail = f" ({step['detail']})" if step["detail"] else ""
    return f"{step['state']:8}{seconds:>7}  {step['title']}{detail}"


def result_lines(
    submission: Mapping[str, Any],
    check: Mapping[str, Any],
    packing_notes: Sequence[str],
    course: Mapping[str, Any],
) -> list[str]:
    """Return the report of a finished check: notes, the error, the verdict and the report's URL."""
    notes = dict.fromkeys([*packing_notes, *(one["message"] for one in check["warnings"])])
    lines = [f"Note: {note}" for note in notes]
    if check["error"]:
        lines += _error_lines(check["error"])
        for name in ("stdout", "stderr"):
            if check[name]:
                lines += ["", f"The team's {name}:", check[name][-_MAX_OUTPUT_LENGTH:].rstrip()]
    lines += ["", _verdict(submission, check)]
    if submission["status"] == "accepted":
        lines += _deadline_lines(submission, course)
    if check["trial"] and not check["trial"]["is_finished"]:
        lines.append("The site now plays trial matches. The report will show their results.")
    return [*lines, f"Report: {submission['url']}"]


def _error_lines(error: Mapping[str, Any]) -> list[str]:
    lines = ["", error["title"]]
    for location, code in traceback_entries(error["traceback"]):
        lines += [f"  {location}", *([f"    {code}"] if code else [])]
    lines.append(f"  {error['message']}")
    if error["hint"]:
        lines.append(f"Hint: {error['hint']}")
    if error["guide_url"]:
        lines.append(f"See {error['guide_url']}")
    return lines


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
    penalties = submission.get("late_penalties", [])  # older sites do not send them
    lines = [f"Late: {one['message']}" for one in penalties]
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
