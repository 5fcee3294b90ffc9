"""`submit --late`, which shows the late penalty and then enters a submission after a deadline."""

from __future__ import annotations

import argparse

from pacman_engine.cli.errors import UsageError
from pacman_engine.cli.site.command import is_interactive, say, warn
from pacman_engine.client.submitting import Submitter


def check_options(options: argparse.Namespace) -> None:
    """Reject conflicting options. Without a terminal, as in CI, `--late` also needs `--yes`."""
    if options.late and options.keep:
        raise UsageError("--late replaces your entry and --keep keeps it. Use only one of them.")
    if not options.late and (options.yes or options.tournament):
        raise UsageError("--yes and --tournament apply only with --late.")
    if options.late and not (options.yes or is_interactive()):
        raise UsageError(
            "--late asks you to confirm the penalty, but there is no terminal to ask in. Submit"
            " without --late to see the penalty, and then add --late --yes to accept it."
        )


def choose(submitter: Submitter, options: argparse.Namespace) -> None:
    """Show the late penalty and, if the user agrees, enter the submission in a tournament late.

    Call this before the submission's check ends, because the late window may close meanwhile.
    """
    submission = submitter.submission or {}
    named = [
        one
        for one in submission.get("late_penalties", [])
        if options.tournament in (None, one["tournament"]["slug"], one["tournament"]["name"])
    ]
    offers = [one for one in named if one["needs_choice"]]
    if len(offers) > 1:
        slugs = " or ".join(one["tournament"]["slug"] for one in offers)
        warn(f"Several late windows are open, so none was used. Add --tournament {slugs}.")
    elif offers:
        (offer,) = offers
        say(offer["price"])
        question = f"Use v{submission['version']} for {offer['tournament']['name']}?"
        if options.yes or _agrees(question):
            submitter.use_late_window(submission["id"], offer["tournament"]["slug"])
    elif not named:
        where = f" in {options.tournament}" if options.tournament else ""
        warn(f"--late has no effect, because no late window is open for this code{where}.")


def _agrees(question: str) -> bool:
    say(f"{question} [y/N]")
    try:
        return input().strip().lower() in ("y", "yes")
    except EOFError:
        return False
