"""The `submit` command, which uploads a team and follows its check on the site."""

from __future__ import annotations

import argparse
from contextlib import suppress
from dataclasses import replace
from typing import Any

from pacman_engine.cli.progress import Progress
from pacman_engine.cli.site import late
from pacman_engine.cli.site.check import CheckPrinter, result_lines, sandbox_arguments, trial_lines
from pacman_engine.cli.site.command import (
    BAD_INPUT,
    EXPECTED_ERRORS,
    Outcome,
    Session,
    failure,
    open_session,
    say,
    site_command,
    warn,
)
from pacman_engine.cli.site.text import expiry_warning, format_time
from pacman_engine.client.errors import ClientError
from pacman_engine.client.packing import Package, pack
from pacman_engine.client.submitting import MAX_TRIAL_SECONDS, Submitter
from pacman_engine.match.text import escape_controls, format_count

UNKNOWN = 3
MAX_NOTE = 100
_EXIT_CODES = {"accepted": 0, "rejected": 1}
_FAILED = "check_failed"
_SAFE_TO_REPEAT = "It is safe to run this command again."


@site_command
def run(options: argparse.Namespace) -> Outcome:
    """Exit with 0 (accepted), 1 (rejected), 2 (not sent) or 3 (the result is unknown)."""
    submitter = None
    try:
        late.check_options(options)
        if options.dry_run:
            return _dry_run(pack(options.team, options.main))
        with open_session(options) as session:
            own = _own_team(session)
            package = pack(options.team, options.main)
            submitter = Submitter(session.connection, session.course["slug"], options.timeout, say)
            _submit(session, submitter, package, own, options)
            outcome = _result(session, submitter, package, options)
            _after_result(session)
            return outcome
    except EXPECTED_ERRORS as error:
        return _no_result(error, submitter)


def _dry_run(package: Package) -> Outcome:
    archive = package.archive
    lines = [
        f"Would submit {format_count(len(archive.files), 'file')} (main file: {archive.main}).",
        *_file_lines(package),
        *(f"Note: {note}" for note in archive.notes),
    ]
    files = {"main": archive.main, "files": sorted(archive.files), "notes": list(archive.notes)}
    return Outcome({**_document("not_sent", None), **files, "sha256": archive.sha256}, lines)


def _file_lines(package: Package) -> list[str]:
    return [f"  {path}" for path in sorted(package.archive.files)]


def _own_team(session: Session) -> Any:
    if not session.course["team"]:
        raise ClientError(
            f"You have no team in {session.course['name']}. Create or join one at "
            f"{session.course['url']} and submit again.",
            "no-team",
        )
    return session.connection.get(session.path("my-team"))


def _submit(
    session: Session,
    submitter: Submitter,
    package: Package,
    own: dict[str, Any],
    options: argparse.Namespace,
) -> None:
    archive, course = package.archive, session.course
    filename, content = package.upload(own["max_upload_bytes"])
    say(
        f"Submitting {format_count(len(archive.files), 'file')} (main file: {archive.main}) for "
        f"{course['team']['name']} in {course['name']}."
    )
    for line in _file_lines(package):
        say(line)
    submission = own["latest_submission"]
    if submission and (submission["sha256"], submission["status"]) == (archive.sha256, _FAILED):
        # A new upload would lose the original's time, which may have been before a deadline.
        say("The last check of this code failed because of a server error. Checking it again.")
        submitter.check_again(submission)
        if options.keep:
            submitter.keep_entries(submission["id"])
    else:
        fields = {"main": archive.main, "note": _short(options.note), "keep": "true" * options.keep}
        submission = submitter.send(filename, content, fields)
    version = f"v{submission['version']}"
    if submitter.is_repeat:
        when = format_time(submission["submitted_at"], course)
        say(f"This code was already submitted as {version} on {when}, so nothing was added.")
    else:
        say(f"Submitted as {version}.")
    if options.late:
        late.choose(submitter, options)
    printer = CheckPrinter()
    try:
        for check in submitter.follow_check(submission["id"]):
            printer.show(check)
    finally:
        printer.clear()


def _short(note: str) -> str:
    """Return the note as one line that fits the site's limit. CI passes whole commit messages."""
    line = " ".join(note.replace("\0", " ").split())
    if len(line) <= MAX_NOTE:
        return line
    warn(f"The note was shortened to {MAX_NOTE} characters.")
    return line[: MAX_NOTE - 1] + "…"


def _result(
    session: Session, submitter: Submitter, package: Package, options: argparse.Namespace
) -> Outcome:
    submission, check = submitter.submission or {}, submitter.check or {}
    status = submission["status"]
    if status not in _EXIT_CODES:
        raise ClientError(
            "The check failed because of a server error, not because of your code. If that "
            "happens again, tell your instructor.",
            "check-failed",
        )
    team = [options.team, *(["--main", options.main] if options.main else [])]
    team += sandbox_arguments(submission)
    for line in result_lines(submission, check, package.archive.remarks, session.course, team):
        say(line)
    if submitter.awaits_trial and not options.quick:
        _wait_for_trial(submitter, submission["id"])
    trial = None if check["error"] else (submitter.check or {}).get("trial")
    lines = trial_lines(submission["version"], trial, team) if trial else []
    return Outcome(_document(status, submitter), lines, _EXIT_CODES[status])


def _wait_for_trial(submitter: Submitter, submission_id: int) -> None:
    """Show the trial matches' progress. Errors and Ctrl-C do not change the exit code."""
    progress = Progress("Trial matches", delay=0.0, bar=True)
    try:
        say(f"\nWaiting up to {MAX_TRIAL_SECONDS} s for the trial matches. Ctrl+C skips the wait.")
        for trial in submitter.follow_trial(submission_id):
            if level := trial["level"]:
                progress(level["beats"] / level["opponents"], escape_controls(level["text"]))
    except ClientError as error:
        progress.done()
        warn(f"Your submission is stored, but its trial matches could not be followed. {error}")
    except KeyboardInterrupt:
        pass
    progress.done()


def _after_result(session: Session) -> None:
    """Refresh the course's settings and warn if the token expires soon. Errors are ignored."""
    with suppress(ClientError, KeyboardInterrupt):
        session.refresh_settings()
        if warning := expiry_warning(session.connection.get("/me"), session.connection.site_url):
            warn(warning)


def _no_result(error: BaseException, submitter: Submitter | None) -> Outcome:
    if submitter and submitter.submission:
        submission = submitter.submission
        known = f"v{submission.get('version')} was submitted, but its result is unknown. "
        advice = f"\n{_SAFE_TO_REPEAT}\nReport: {submission.get('url')}"
    elif submitter and submitter.may_have_arrived:
        known, advice = "The site may or may not have received your code. ", f"\n{_SAFE_TO_REPEAT}"
    else:
        outcome = failure(error, "Nothing was submitted. ")
        return replace(outcome, document={**_document("not_sent", None), **outcome.document})
    outcome = failure(error, known, advice)
    return replace(
        outcome,
        document={**_document("unknown", submitter), **outcome.document},
        exit_code=UNKNOWN if outcome.exit_code == BAD_INPUT else outcome.exit_code,
    )


def _document(result: str, submitter: Submitter | None) -> dict[str, Any]:
    return {
        "result": result,
        "is_repeat": bool(submitter and submitter.is_repeat),
        "submission": submitter and submitter.submission,
        "check": submitter and submitter.check,
    }
