"""The user's login: a site, a token and a course, from the environment or from a saved file."""

from __future__ import annotations

import json
import os
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING

from pacman_engine.client import private_file
from pacman_engine.client.errors import ClientError
from pacman_engine.client.shell import command
from pacman_engine.client.site_urls import is_same_site, parse_url, strip_pasted

if TYPE_CHECKING:
    from pacman_engine.client.connection import Connection

SITE_VARIABLE, TOKEN_VARIABLE, COURSE_VARIABLE = "PACMAN_SITE", "PACMAN_TOKEN", "PACMAN_COURSE"
FOLDER_VARIABLE = "PACMAN_CONFIG_DIR"
_FORMAT = "pacman-login/1"
_MAX_FILE_BYTES = 10_000


@dataclass(frozen=True)
class Login:
    """A site's URL and a token. `course` is a slug, or None if the user has chosen no course."""

    site_url: str
    token: str = field(repr=False)
    course: str | None = None

    def connect(self, *, timeout: float | None = None) -> Connection:
        """Return a connection. Raise ClientError if the token must not be sent to the site."""
        from pacman_engine.client.connection import Connection  # slow, and local play needs none

        return Connection(self.site_url, self.token, timeout=timeout)


def config_folder() -> Path:
    """Return the folder of the saved login, which may not exist yet."""
    if given := os.environ.get(FOLDER_VARIABLE):
        return Path(given).expanduser()
    from platformdirs import user_config_path

    return user_config_path("pacman-engine", appauthor=False)


def login_file() -> Path:
    return config_folder() / "login.json"


def variable(name: str) -> str:
    return strip_pasted(os.environ.get(name, ""))


def current_login() -> Login | None:
    """Return the login, or None if there is no site or no token. Do not access the network.

    Environment variables override the saved login. Raise ClientError if `PACMAN_SITE` is not a
    URL, or if the saved file is needed but is damaged or readable by others.
    """
    token, course = variable(TOKEN_VARIABLE), variable(COURSE_VARIABLE)
    if not variable(SITE_VARIABLE):
        saved = saved_login()
        return saved and Login(saved.site_url, token or saved.token, course or saved.course)
    try:
        url = parse_url(variable(SITE_VARIABLE))
    except ClientError as error:
        raise ClientError(f"{SITE_VARIABLE}: {error}", error.code) from None
    if token:
        return Login(url.origin, token, course or url.course)
    saved = saved_login()
    if saved is None or not is_same_site(saved.site_url, url.origin):
        return None
    return Login(saved.site_url, saved.token, course or url.course or saved.course)


def require_login() -> Login:
    """Return the current login, or raise a ClientError that says how to log in."""
    if login := current_login():
        return login
    if variable(SITE_VARIABLE):
        site = parse_url(variable(SITE_VARIABLE)).origin
        message = (
            f"{TOKEN_VARIABLE} is empty or not set. In CI, store a token as a secret and pass it "
            f"in that variable. On your own computer, run `{command('login', site)}`."
        )
    elif variable(TOKEN_VARIABLE):
        message = f"{TOKEN_VARIABLE} is set, but {SITE_VARIABLE} is not. Set it to the site's URL."
    else:
        message = (
            f"You are not logged in. Run `{command()} login URL` with the URL of your course's "
            f"site. In CI, set {SITE_VARIABLE} and {TOKEN_VARIABLE} instead."
        )
    raise ClientError(message, "not-logged-in")


def saved_login(*, must_be_private: bool = True) -> Login | None:
    """Return the login in the saved file, or None if there is no such file."""
    path = login_file()
    try:
        with path.open("rb") as file:
            is_private = private_file.is_private(file.fileno())
            content = file.read(_MAX_FILE_BYTES)
    except FileNotFoundError, NotADirectoryError:
        return None
    except OSError as error:
        raise ClientError(
            f"Cannot read your login in {path}: {error.strerror}. Delete the file, and run "
            f"`{command()} login URL` again.",
            "login-damaged",
        ) from error
    login = _parse(content)
    if login is None:
        raise ClientError(
            f"Your login in {path} is damaged. Run `{command()} login URL` to replace it.",
            "login-damaged",
        )
    if must_be_private and not is_private:
        raise ClientError(
            f"Other users of this computer can access your token in {path}. Run `{command()} "
            "logout` to revoke it, and log in with a new token. If nobody else uses this "
            "computer, `chmod 600` on the file is enough.",
            "login-not-private",
        )
    return login


def _parse(content: bytes) -> Login | None:
    try:
        match json.loads(content):
            case {"site_url": str(url), "token": str(token), "course": str() | None as course}:
                return Login(parse_url(url).origin, token, course) if token else None
    except ValueError, RecursionError, ClientError:
        pass
    return None


def save_login(login: Login) -> Path:
    """Replace the saved login atomically, with a file that only its owner can ever read."""
    path = login_file()
    document = {
        "format": _FORMAT,
        "site_url": login.site_url,
        "token": login.token,
        "course": login.course,
    }
    try:
        path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        if not os.environ.get(FOLDER_VARIABLE):  # the user's own folder may have other purposes
            path.parent.chmod(0o700)
        private_file.write_private(path, json.dumps(document, indent=2) + "\n", is_secret=True)
    except OSError as error:
        raise ClientError(
            f"Cannot save your login in {path.parent}: {error.strerror}. Set {FOLDER_VARIABLE} to "
            f"another folder, or set {SITE_VARIABLE} and {TOKEN_VARIABLE} instead of logging in.",
            "login-not-saved",
        ) from error
    return path


def remove_login() -> bool:
    """Delete the saved login. Return False if there was none."""
    try:
        login_file().unlink()
    except FileNotFoundError, NotADirectoryError:
        return False
    return True
