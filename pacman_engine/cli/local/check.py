"""The `check` command, which runs the site's upload check locally."""

from __future__ import annotations

import argparse
from typing import Any

from pacman_engine.check import check_agent
from pacman_engine.cli.failure_text import local_advice, summarise_steps
from pacman_engine.cli.files import check_writable, write_json
from pacman_engine.cli.local.course_defaults import chosen_game, image_for_teams, load_course
from pacman_engine.cli.local.play import find_layout
from pacman_engine.cli.local.report import print_fault, print_output
from pacman_engine.cli.local.trial import play_trial
from pacman_engine.cli.progress import Progress
from pacman_engine.client.shell import command
from pacman_engine.match.text import escape_controls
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
    "with `{} image build --numpy` on Linux, or download your site's image and pass it with "
    "--image. Then run the check again."
)


def run(options: argparse.Namespace) -> int:
    """Check a team and print or save the report. Return 1 if the team is rejected."""
    check_writable(options.json)
    archive = find_team(options.team, options.main)
    course = load_course(options)
    game = chosen_game(options, course)
    layouts = [find_layout(text, course) for text in options.layout]
    if course and not layouts:
        layouts = course.check_layouts
    image = image_for_teams(options.sandbox, options.image, course, [archive], game.library)
    progress = Progress("Checking", delay=0.0)
    progress(0.0, _TITLES["load"])

    def show(report: dict[str, Any]) -> None:
        done = sum(step["state"] not in ("waiting", "running") for step in report["steps"])
        now = next((step["name"] for step in report["steps"] if step["state"] == "running"), "")
        progress(done / len(report["steps"]), _TITLES.get(now, ""))

    try:
        report = check_agent(
            archive,
            backend=options.sandbox,
            image=image,
            layouts=layouts,
            on_step=show,
            **game.arguments(),
        )
    finally:
        progress.done()
    report["warnings"] = [*archive.notes, *report["warnings"]]
    verbose = options.json != "-"
    if verbose:
        _print_report(report)
    if report["verdict"] == "ready" and not options.quick:
        report["trial"] = play_trial(archive, options, image, layouts, game, verbose=verbose)
    if verbose:
        but = (
            ", but the team failed on every real layout that was tried"
            if report["layout_fault"]
            else ""
        )
        print(f"\nVerdict: {report['verdict']}{but}")
        if report["lacks"] == ["numpy"]:
            print(_NEEDS_NUMPY.format(command()))
    if options.json:
        write_json(options.json, report)
    return 0 if report["verdict"] == "ready" else 1


def _print_report(report: dict[str, Any]) -> None:
    if fault := report["fault"] or report["layout_fault"]:
        team = "The team" if report["fault"] else "On the first real layout, the team"
        print_fault(team, fault, local_advice(fault))
        print()
    print(summarise_steps([{**step, "title": _TITLES[step["name"]]} for step in report["steps"]]))
    print(escape_controls(f"Main file: {report['main']}. Layout: {report['board']}."))
    for warning in report["warnings"]:
        print(f"Note: {escape_controls(warning)}")
    print_output("The team's", report)
