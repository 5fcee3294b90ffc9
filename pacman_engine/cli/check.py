"""The `check` command, which runs the site's upload check locally."""

from __future__ import annotations

import argparse
from typing import Any

from pacman_engine.check import check_agent
from pacman_engine.cli.course_defaults import image_for_teams, load_course
from pacman_engine.cli.files import check_writable, write_json
from pacman_engine.cli.play import find_layout
from pacman_engine.cli.progress import Progress
from pacman_engine.cli.report import print_fault, print_output
from pacman_engine.cli.trial import play_trial
from pacman_engine.playback.escape import escape_controls
from pacman_engine.teams.upload.archive import find_team

_TITLES = {
    "load": "Load the main file",
    "create_team": "Create the two agents",
    "moves": "Play the first moves",
    "self": "Play against itself",
    "baseline": "Play against the baseline",
}
_NEEDS_NUMPY = (
    "The team needs numpy, but this runtime image does not include it. Build an image that does "
    "with `pacman-engine image build --numpy`, or download your site's image and pass it with "
    "--image. Then run the check again."
)


def run(options: argparse.Namespace) -> int:
    """Check a team and print or save the report. Return 1 if the team is rejected."""
    check_writable(options.json)
    archive = find_team(options.team, options.main)
    course = load_course(options)
    layouts = [find_layout(text, course) for text in options.layout]
    if course and not layouts:
        layouts = course.check_layouts
    image = image_for_teams(options.sandbox, options.image, course, [archive])
    progress = Progress("Checking", delay=0.0)
    progress(0.0, _TITLES["load"])

    def show(report: dict[str, Any]) -> None:
        done = sum(step["state"] not in ("waiting", "running") for step in report["steps"])
        now = next((step["name"] for step in report["steps"] if step["state"] == "running"), "")
        progress(done / len(report["steps"]), _TITLES.get(now, ""))

    try:
        report = check_agent(
            archive, backend=options.sandbox, image=image, layouts=layouts, on_step=show
        )
    finally:
        progress.done()
    report["warnings"] = [*archive.notes, *report["warnings"]]
    verbose = options.json != "-"
    if verbose:
        _print_report(report)
    if report["verdict"] == "ready" and not options.quick:
        report["trial"] = play_trial(archive, options, image, layouts, course, verbose=verbose)
    if verbose:
        but = (
            ", but the team failed on every real layout that was tried"
            if report["layout_fault"]
            else ""
        )
        print(f"\nVerdict: {report['verdict']}{but}")
        if report["lacks"] == ["numpy"]:
            print(_NEEDS_NUMPY)
    if options.json:
        write_json(options.json, report)
    return 0 if report["verdict"] == "ready" else 1


def _print_report(report: dict[str, Any]) -> None:
    print(escape_controls(f"Main file: {report['main']}"))
    print(escape_controls(f"Layout: {report['board']}"))
    for step in report["steps"]:
        score = f", score {step['score']:+d}" if step["score"] is not None else ""
        detail = f" ({escape_controls(step['detail'])}{score})" if step["detail"] else ""
        seconds = "" if step["state"] == "skipped" else f"{step['seconds']:.1f} s"
        print(f"{step['state']:8}{seconds:>7}  {_TITLES[step['name']]}{detail}")
    for warning in report["warnings"]:
        print(f"Note: {escape_controls(warning)}")
    if report["fault"]:
        print_fault("The team", report["fault"])
    if report["layout_fault"]:
        print_fault("On the first real layout, the team", report["layout_fault"])
    print_output("The team's", report)
