"""The parts that the site's commands share: the login and course, and the output as JSON."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, redirect_stdout, suppress
from dataclasses import dataclass, field
from functools import wraps
from typing import Any

from pacman_engine.cli.course_game import update_course
from pacman_engine.cli.errors import UsageError
from pacman_engine.cli.files import check_writable, write_json
from pacman_engine.cli.system_errors import describe_system_error, discard_output_if_closed
from pacman_engine.client.connection import Connection
from pacman_engine.client.course_settings import CourseSettings
from pacman_engine.client.courses import Course, find_course
from pacman_engine.client.errors import ClientError
from pacman_engine.client.login import Login, require_login
from pacman_engine.client.site_info import describe_site, discover_site, upgrade_advice
from pacman_engine.client.terminal import is_terminal
from pacman_engine.match.text import escape_controls
from pacman_engine.teams.upload.archive import ArchiveError

BAD_INPUT, INTERRUPTED = 2, 130
EXPECTED_ERRORS = (ClientError, UsageError, ArchiveError, OSError, KeyboardInterrupt)
_SETTINGS_TIMEOUT = 5.0


@dataclass(frozen=True)
class Outcome:
    """A command's result, as a JSON document and as lines of text. `error` goes to stderr."""

    document: dict[str, Any]
    lines: list[str] = field(default_factory=list)
    exit_code: int = 0
    error: str = ""


def site_command(
    command: Callable[[argparse.Namespace], Outcome],
) -> Callable[[argparse.Namespace], int]:
    """Decorate a command, so that its outcome or error is printed as text or as JSON.

    With `--json`, stdout has exactly one document, and the command's own output goes to stderr.
    """

    @wraps(command)
    def run(options: argparse.Namespace) -> int:
        check_writable(options.json)
        prints_json = options.json == "-"
        try:
            with redirect_stdout(sys.stderr if prints_json else sys.stdout):
                outcome = command(options)
        except EXPECTED_ERRORS as error:
            outcome = failure(error)
        for line in () if prints_json else outcome.lines:
            say(line)
        if outcome.error:
            print(f"Error: {escape_controls(outcome.error)}", file=sys.stderr)
        if options.json:
            try:
                write_json(options.json, outcome.document)
            except OSError as error:
                if not outcome.document.get("submission"):  # exit code 2 would mean "not sent"
                    raise
                warn(f"Cannot write {options.json}: {error.strerror}.")
        return outcome.exit_code

    return run


def failure(error: BaseException, before: str = "", after: str = "") -> Outcome:
    """Return the outcome for one of `EXPECTED_ERRORS`, with optional text around its message."""
    code, message = "usage", str(error)
    if isinstance(error, ClientError):
        code = error.code
    elif isinstance(error, ArchiveError):
        code = "invalid-archive"
        message += " Choose the main file with --main FILE." if error.choices else ""
    elif isinstance(error, OSError):
        code, message = "system-error", describe_system_error(error)
    elif isinstance(error, KeyboardInterrupt):
        code, message = "interrupted", "Interrupted."
    message = f"{before}{message}{after}"
    exit_code = INTERRUPTED if isinstance(error, KeyboardInterrupt) else BAD_INPUT
    return Outcome({"error": {"code": code, "message": message}}, [], exit_code, message)


def say(text: str = "") -> None:
    """Print text that may come from the site, at once. A closed pipe does not stop the command."""
    try:
        print(escape_controls(text), flush=True)
    except OSError as error:
        if not discard_output_if_closed(error):
            raise


def is_interactive() -> bool:
    return is_terminal(sys.stdin)


def warn(text: str) -> None:
    print(f"Warning: {escape_controls(text)}", file=sys.stderr, flush=True)


@dataclass(frozen=True)
class Session:
    """A connection to the user's site, and the course that the command refers to."""

    connection: Connection
    course: Course

    def path(self, name: str) -> str:
        """Return the API path of one of the course's resources."""
        return f"/courses/{self.course['slug']}/{name}"

    def refresh_settings(self) -> CourseSettings | None:
        """Update the course's settings for local play. Return None if that is not possible now."""
        site_url, token = self.connection.site_url, self.connection.token
        with suppress(ClientError):
            connection = Connection(site_url, token, timeout=_SETTINGS_TIMEOUT)
            return update_course(connection, self.course["slug"])
        return None


@contextmanager
def open_session(options: argparse.Namespace) -> Iterator[Session]:
    """Connect with the current login. Tell the user if the site has another version."""
    login = require_login()
    connection = _connect(login)
    advice = upgrade_advice(describe_site(connection), connection.site_url)
    with advising(advice):
        yield Session(connection, find_course(connection, options.course or login.course))


@contextmanager
def advising(advice: str) -> Iterator[None]:
    """Print the upgrade `advice` after the block, or add it to errors that an upgrade may fix."""
    try:
        yield
    except ClientError as error:
        if advice and error.code in ("incompatible-site", "not-found", "invalid"):
            cause = "" if error.code == "incompatible-site" else f"{error} "
            raise ClientError(cause + advice, "incompatible-site") from error
        raise
    if advice:
        warn(advice)


def _connect(login: Login) -> Connection:
    """Connect to the site. If the token may not go to the saved URL, use the site's own URL."""
    try:
        return login.connect()
    except ClientError as error:
        if error.code not in ("insecure-site", "token-for-other-site"):
            raise
    return Connection(discover_site(login.site_url)["url"], login.token)
