"""The `login` command, which verifies a token and saves it with its site and course."""

from __future__ import annotations

import argparse
import getpass
import socket
import sys
from collections.abc import Sequence
from contextlib import suppress
from typing import Any
from urllib.parse import urlencode

from pacman_engine.cli.course_game import describe_game, library_folder, update_course
from pacman_engine.cli.site.command import (
    Outcome,
    advising,
    is_interactive,
    say,
    site_command,
    warn,
)
from pacman_engine.cli.site.text import expiry_warning
from pacman_engine.client import token_format
from pacman_engine.client.connection import Connection
from pacman_engine.client.courses import Course, find_course
from pacman_engine.client.errors import ClientError
from pacman_engine.client.login import (
    COURSE_VARIABLE,
    SITE_VARIABLE,
    TOKEN_VARIABLE,
    Login,
    save_login,
    saved_login,
    variable,
)
from pacman_engine.client.lookups import matching
from pacman_engine.client.shell import command
from pacman_engine.client.site_info import Site, discover_site, upgrade_advice
from pacman_engine.client.site_urls import SiteUrl, is_same_site, parse_url, strip_pasted
from pacman_engine.text_decoding import decode_text

_ATTEMPTS = 3
_MAX_INPUT_BYTES = 4_096


@site_command
def run(options: argparse.Namespace) -> Outcome:
    saved = None
    with suppress(ClientError):  # this command replaces an unusable file
        saved = saved_login()
    url = _site_url(options.url, saved)
    site = discover_site(url.origin)
    with advising(upgrade_advice(site, site["url"])):
        if saved and not (options.course and is_same_site(saved.site_url, site["url"])):
            saved = None
        connection, account = _authenticate(site, saved)
        wanted = options.course or url.course or variable(COURSE_VARIABLE)
        course = find_course(connection, wanted, _ask_for_course if is_interactive() else None)
        path = save_login(Login(connection.site_url, connection.token or "", course["slug"]))
        lines = [
            f"Logged in to {connection.site_url} as {account['username']}.",
            f"Course: {course['name']}",
            f"Team: {course['team']['name']}"
            if course["team"]
            else f"You have no team yet. To submit, create or join one at {course['url']}",
            f"The token is saved in {path}",
        ]
        try:
            settings = update_course(connection, course["slug"])
            lines.append(f"Local matches now use the course's game: {describe_game(settings)}.")
            if folder := library_folder(settings):
                lines.append(f"You can read the course library in {folder}")
                add = command("new", "FOLDER", "--editor-files")
                lines.append(f"To use it in an existing team's editor and tests, run: {add}")
        except ClientError as error:
            warn(f"Local matches cannot use the course's settings yet. {error}")
        _warn_about_token(account, connection.site_url)
    document = {"site_url": connection.site_url, "user": account, "course": course}
    return Outcome({**document, "file": str(path)}, lines)


def _site_url(given: str | None, saved: Login | None) -> SiteUrl:
    text = given or variable(SITE_VARIABLE) or (saved and saved.site_url)
    if not text:
        raise ClientError(
            f"Give the URL of your course's site: {command()} login URL", "url-required"
        )
    return parse_url(text)


def _authenticate(site: Site, saved: Login | None) -> tuple[Connection, dict[str, Any]]:
    """Get a token that the site accepts. Return a connection with it, and the user's account.

    The token of the `saved` login is tried before prompting, so switching courses needs no new
    token.
    """
    if token := variable(TOKEN_VARIABLE):
        say(f"Using the token in {TOKEN_VARIABLE}.")
        return _verify(site, token)
    instructions = f"Create a token at {_token_page(site)}"
    piped = "" if is_interactive() else _read_piped_token(instructions)
    if piped:
        return _verify(site, piped)
    if saved:
        with suppress(ClientError):
            return _verify(site, saved.token)
    if not is_interactive():
        raise ClientError(
            f"No token was given. Run this command in a terminal, pipe the token into it, or set "
            f"{TOKEN_VARIABLE}.",
            "token-required",
        )
    say(instructions)
    for _ in range(_ATTEMPTS - 1):
        try:
            return _verify(site, _prompt_for_token())
        except ClientError as error:
            if error.code not in ("token-malformed", "token-for-other-site"):
                raise
            say(str(error))
    return _verify(site, _prompt_for_token())


def _token_page(site: Site) -> str:
    computer = socket.gethostname().partition(".")[0][:30]
    query = urlencode({"name": f"pacman-engine on {computer}", "scopes": "submit"}, errors="ignore")
    return f"{site['tokens_url']}?{query}"


def _read_piped_token(instructions: str) -> str:
    """Read a line from stdin. Some terminals, such as Git Bash, look like a pipe to Python."""
    say(f"{instructions}\nReading the token from standard input.")
    data = b""
    while sys.stdin and len(data) < _MAX_INPUT_BYTES and not _decoded(data):
        line = sys.stdin.buffer.readline(_MAX_INPUT_BYTES)
        if not line:
            break
        data += line
    return _decoded(data)


def _decoded(data: bytes) -> str:
    return strip_pasted(decode_text(data, errors="ignore"))  # A UTF-16 line ends mid-character.


def _prompt_for_token() -> str:
    try:
        return getpass.getpass("Paste the token (it stays hidden), then press Enter: ")
    except EOFError, UnicodeError:
        raise ClientError("No token was given. Run the command again.", "token-required") from None


def _verify(site: Site, pasted: str) -> tuple[Connection, dict[str, Any]]:
    text = "".join(pasted.split())
    found = token_format.PATTERN.search(text)  # ignores quotes and a terminal's paste markers
    connection = Connection(site["url"], found[0] if found else strip_pasted(text) or "?")
    return connection, connection.get("/me")


def _ask_for_course(courses: Sequence[Course]) -> Course:
    numbered = {str(number): course for number, course in enumerate(courses, start=1)}
    for number, course in numbered.items():
        say(f"{number:>3}. {course['name']} ({course['slug']})")
    with suppress(EOFError):
        for _ in range(_ATTEMPTS):
            answer = input("Enter your course's number: ").strip().removesuffix(".")
            if chosen := numbered.get(answer) or matching(courses, answer, "courses", ""):
                return chosen
    raise ClientError("No course was chosen. Log in again with --course.", "course-required")


def _warn_about_token(account: dict[str, Any], site_url: str) -> None:
    if "submit" not in account["token"]["scopes"]:
        warn("This token cannot submit. To submit, log in with a token that has that scope.")
    if warning := expiry_warning(account, site_url):
        warn(warning)
    other = variable(SITE_VARIABLE)
    if other and not is_same_site(other, site_url):
        warn(f"{SITE_VARIABLE} names another site, and overrides this login. Unset it.")
